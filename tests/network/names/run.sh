#!/usr/bin/env bash
# The simulated name server (docs/reference/services.md). Every query is sent inside a simulation.
# Usage: run.sh [quick|long]
# shellcheck disable=SC2016
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/network/names
cp "$here/queries.py" .
cc -o query "$here/query.c" -lresolv || exit 1
cat >cluster <<'END'
simrun start db -ip 10.0.0.2,fd00::2 sleep 100 &
simrun start old.example -ip 10.0.0.3 sleep 100 &
sleep 1
simrun start client "$@"
END

# Checks what a node prints.
prints() { # NAME EXPECTED [OPTIONS] -- ARGUMENTS_OF_START...
	local name=$1 expected=$2 options=()
	shift 2
	while [ "$1" != -- ]; do
		options+=("$1")
		shift
	done
	shift
	simrun -v -faults none -env "PATH=$PATH" "${options[@]}" sh cluster "$@" >out 2>&1
	equal "$name" "$? $(sed -n 's/^[ 0-9.]*s client *| //p' out)" "0 $expected"
}

prints 'queries of every kind over UDP and TCP' 'done' -- -ip 10.0.0.9 /usr/bin/python3 -S queries.py
prints 'glibc' 10.0.0.2 -- ./query
prints 'glibc over TCP' 10.0.0.2 -keep -- ./query tcp
clean 'the run replays, and run.json has the option' "$(simrun replay .simrun/seed-1 >out 2>&1 || show out
	grep -q '"name_server": true' .simrun/seed-1/run.json || echo 'no option')"
prints '-name-server off' failed -name-server off -keep -- ./query
clean 'a run without the option replays without the server' "$(simrun replay .simrun/seed-1 >out 2>&1 || show out
	grep name_server .simrun/seed-1/run.json)"
prints 'the fault resolve' $'failed\nfailed\n10.0.0.2' -fault resolve:node=client,at=0s,for=3s -- \
	sh -c 'sleep 1; ./query; ./query tcp; sleep 5; ./query'
prints 'it hides the other nodes, also from a program that only checks the size of /etc/hosts' 'localhost client changed' \
	-fault resolve:node=client,at=2s -- -ip 10.0.0.9 sh -c 'size=$(stat -c %s /etc/hosts); sleep 2
	for name in localhost client db; do getent ahostsv4 $name >/dev/null && printf "%s " $name; done
	[ $size = $(stat -c %s /etc/hosts) ] || echo changed'
prints 'the fault resolve, on a socket that was connected before' 'write error' -fault resolve:node=client,at=2s -- \
	bash -c 'exec 3>/dev/udp/127.0.0.11/53; sleep 2; echo 2>&1 >&3 | grep -o "write error"'
prints 'a partition does not cut it off' $'10.0.0.2\n10.0.0.2' -fault partition:at=1500ms,for=1m -accept idle-fault -- \
	sh -c 'sleep 1; ./query; ./query tcp'
prints 'after a power loss with an open connection' $'10.0.0.2\n10.0.0.2' -fault power:node=client,at=1500ms -- \
	-ip 10.0.0.9 bash -c './query tcp; exec 3<>/dev/tcp/127.0.0.11/53; sleep 1'

mkdir root
cc -static -o root/query "$here/query.c" -lresolv || exit 1
prints "in a node's own root" 10.0.0.2 -- -root root /query

if [ "${1:-quick}" = long ]; then
	prints 'Node.js (c-ares)' '10.0.0.2 fd00::2 db ENOTFOUND ENODATA' -- node -e '
		const d = require("dns").promises
		const all = [d.resolve4("db"), d.resolve6("db"), d.resolvePtr("2.0.0.10.in-addr.arpa"), d.resolve4("none"),
			d.resolve6("old.example")]
		Promise.all(all.map(p => p.catch(e => e.code))).then(a => console.log(a.join(" ")))'

	# With /etc/hosts empty, these resolvers must ask the server.
	cat >lookup.go <<-'END'
		package main
		import ("fmt"; "net"; "sort")
		func main() {
			a, _ := net.LookupHost("db")
			sort.Strings(a)
			n, _ := net.LookupAddr("10.0.0.3")
			_, err := net.LookupHost("none")
			fmt.Println(a, n, err.(*net.DNSError).IsNotFound)
		}
	END
	CGO_ENABLED=0 go build -o lookup lookup.go
	prints "Go's pure resolver" '[10.0.0.2 fd00::2] [old.example.] true' -- sh -c ': >/etc/hosts; ./lookup'
	prints "glibc's getaddrinfo" 10.0.0.3 -- sh -c ': >/etc/hosts; getent ahostsv4 old.example | sed -n "1s/ .*//p"'
	cc -o query-musl -nostdlib -xc - -xnone -Wl,-dynamic-linker,"/lib/ld-musl-$HOSTTYPE.so.1" \
		"/lib/ld-musl-$HOSTTYPE.so.1" <<-'END'
			#include <netdb.h>
			#include <stdio.h>
			#include <stdlib.h>
			int main(void)
			{
				struct addrinfo *a;
				char text[64] = "failed";
				if (!getaddrinfo("old.example", NULL, NULL, &a))
					getnameinfo(a->ai_addr, a->ai_addrlen, text, sizeof text, NULL, 0, NI_NUMERICHOST);
				return puts(text) < 0;
			}
			#ifdef __aarch64__
			__asm__(".pushsection .text; .globl _start; _start: adr x0, main; ldr x1, [sp]; add x2, sp, 8;"
				"bl __libc_start_main; .popsection");
			#else
			__asm__(".pushsection .text; .globl _start; _start: lea main(%rip), %rdi; pop %rsi; mov %rsp, %rdx;"
				"and $-16, %rsp; call __libc_start_main; .popsection");
			#endif
		END
	prints 'musl' 10.0.0.3 -- sh -c ': >/etc/hosts; ./query-musl'

	cat >nginx.conf <<-'END'
		pid nginx.pid;
		error_log error.log crit; # nginx makes it its standard error, which is the output of the node
		events {}
		http {
			access_log off;
			client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
			resolver 127.0.0.11;
			server { listen 8080; location / { proxy_pass http://$arg_to:8081; } }
			server { listen 8081; return 200 "$server_addr\n"; }
		}
	END
	prints "nginx's resolver" $'10.0.0.9\n502 Bad Gateway' -- -ip 10.0.0.9 bash -c '
		/usr/sbin/nginx -p "$PWD" -c nginx.conf -e error.log -g "daemon off; master_process off;" &
		sleep 1
		for name in client none; do
			exec 3<>/dev/tcp/127.0.0.1/8080
			printf "GET /?to=$name HTTP/1.0\r\n\r\n" >&3
			grep -om1 -e "^10\..*" -e "502 Bad Gateway" <&3
		done
		kill $!'
fi
done_testing
