module driver

go 1.27

require gamutdb v0.0.0

replace gamutdb => ../../../../clients/go
