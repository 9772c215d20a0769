# Takes away the files that every row begins with.
s/ empty\///
s/ full\/ full\/file=file//
s/ ln>src//
s/ src=NEW//
s/ big=a\*4096b\*4096c\*4096//
