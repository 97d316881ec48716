module gamutdb

go 1.27
