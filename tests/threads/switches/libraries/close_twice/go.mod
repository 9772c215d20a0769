module race

go 1.19

require github.com/fsnotify/fsnotify v1.5.4

require golang.org/x/sys v0.0.0-20220412211240-33da011f77ad // indirect
