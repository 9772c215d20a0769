#!/bin/sh
# Ends as Java does with an uncaught exception of the class $1, whose cause is a connection error.
printf '%s\n\t%s\n' "Exception in thread \"main\" $1: no order" 'at Shop.main(Shop.java:9)' \
	'Caused by: java.net.SocketException: Connection reset' 'at Shop.send(Shop.java:20)' >&2
exit 1
