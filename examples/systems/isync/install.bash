# shellcheck shell=bash
# Debian 12 has isync 1.4.4 and Dovecot 2.3.19.
need_root
need python3
debian_packages isync dovecot-core dovecot-imapd
