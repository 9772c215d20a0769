# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
need curl
python_packages rss2email==3.14 feedparser==6.0.14 html2text==2025.4.15 aiosmtpd==1.4.6
