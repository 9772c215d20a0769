module together

go 1.19
