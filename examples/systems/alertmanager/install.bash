# shellcheck shell=bash
# Debian 12 has Alertmanager 0.25.0.
need_root
need python3 curl
debian_packages prometheus-alertmanager
