#!/bin/sh
# reload.sh PID: has the agent of a systemd service reload its configuration, and fails if the agent refuses that.
set -eu
directories=${RUNTIME_DIRECTORY:-/nonexistent}
result=${directories%%:*}/tamada-reload
# An agent that has not created the file reports nothing.
if [ ! -e "$result" ]; then
    kill -HUP "$1"
    exit
fi
: >"$result"
kill -HUP "$1"
for _ in $(seq 600); do
    case $(cat "$result") in
        applied) exit 0 ;;
        refused) echo "<3>The agent has refused the configuration; see the lines above" >&2 && exit 1 ;;
    esac
    sleep 0.1
done
echo "<3>The agent has not reported the result of the reload within 60 s" >&2
exit 1
