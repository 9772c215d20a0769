#!/bin/sh
# With non_idempotent, nginx passes a POST that has timed out to the next server, and both may execute it.
# SAFE=1 leaves that word out.
retry=non_idempotent
[ "${SAFE:-}" != 1 ] || retry=

start() { # NODE DIRECTIVES
	cat >"$1.conf" <<-END
		daemon off; master_process off; pid $1.pid; error_log stderr;
		events {}
		http {
			client_body_temp_path $1.tmp; proxy_temp_path $1.tmp; fastcgi_temp_path $1.tmp;
			uwsgi_temp_path $1.tmp; scgi_temp_path $1.tmp;
			log_format paths \$uri; access_log $1.log paths;
			$2
		}
	END
	SIMRUN_NODE=$1 nginx -p "$PWD" -e stderr -c "$1.conf" &
}

# The client reads these logs, and nginx does not sync their directory entries.
touch app1.log app2.log
sync app1.log app2.log .
start app1 'server { listen 127.0.0.1:7001; return 200 done; }'
start app2 'server { listen 127.0.0.1:7002; return 200 done; }'
start proxy "upstream apps { server 127.0.0.1:7001; server 127.0.0.1:7002; }
	proxy_read_timeout 2s; proxy_next_upstream timeout $retry;
	server { listen 127.0.0.1:7003; location / { proxy_pass http://apps; } }"
python3 -S client.py order
