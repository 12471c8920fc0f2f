# shellcheck shell=sh
# Sends requests to the host in $1 until it is stopped, each on a new connection. A line has the results for the site
# with the snippet, the TCP port, the login without and with credentials, and the Server header.
while sleep 0.1; do
    curl -s -m 10 -o /dev/null -H 'Connection: close' -H 'Host: shop.example' "http://$1/" \
        -w '%{http_code} %header{x-frame-options} ' \
        --next -m 10 -o /dev/null -H 'Connection: close' "http://$1:2222/" -w '%{http_code} ' \
        --next -m 10 -o /dev/null -H 'Connection: close' -H 'Host: admin.example' "http://$1/" -w '%{http_code} ' \
        --next -m 10 -o /dev/null -u alice:password -H 'Host: admin.example' "http://$1/" \
        -w '%{http_code} %header{server}\n'
done
