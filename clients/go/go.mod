module gamutdb

go 1.24
