# Sourced by scripts that start containers as root. Everything they start stays below a child of the caller's cgroups, so the caller's
# limits still apply and the rest of the host is not changed.

# Prints the directory of the current process's cgroup in each hierarchy.
own_cgroups() {
    local names path top
    while IFS=: read -r _ names path; do
        names=${names#name=}
        top=/sys/fs/cgroup/${names%%,*}
        [ -n "$names" ] || [ -e "$top/cgroup.procs" ] || top=/sys/fs/cgroup/unified
        [ ! -e "$top/cgroup.procs" ] || echo "${top%/}${path%/}"
    done </proc/self/cgroup
}

# enter_cgroup NAME: creates that child in each hierarchy and moves the current shell into it. Call it in a subshell.
enter_cgroup() {
    local parents parent setting
    mapfile -t parents < <(own_cgroups)
    for parent in "${parents[@]}"; do
        mkdir "$parent/$1" || return
        for setting in cpuset.cpus cpuset.mems; do
            [ ! -e "$parent/$1/$setting" ] || [ ! -e "$parent/$setting" ] || cat "$parent/$setting" >"$parent/$1/$setting" || return
        done
        echo "$BASHPID" >"$parent/$1/cgroup.procs" || return
    done
}

# remove_cgroup NAME: removes that child and its descendants, as soon as their processes have ended.
remove_cgroup() {
    local parent end=$((SECONDS + 30))
    while read -r parent; do
        until [ ! -e "$parent/$1" ] || find "$parent/$1" -depth -type d -delete 2>/dev/null; do
            [ $SECONDS -lt $end ] || { say "could not remove the cgroup $parent/$1" >&2 && break; }
            sleep 0.1
        done
    done < <(own_cgroups)
}

# confined COMMAND...: runs `unshare --kill-child …` in a new child cgroup. The caller's EXIT trap must call `end_confined`.
confined() {
    trap 'exit 130' INT TERM
    (enter_cgroup "tamada-$$" && exec "$@") <&0 &
    confined_process=$!
    local result=0
    wait "$confined_process" || result=$?
    confined_process=
    return "$result"
}

# All processes of a PID namespace end with its first one, which --kill-child kills.
end_confined() {
    [ -z "${confined_process:-}" ] || { kill -KILL "$confined_process" && wait "$confined_process"; } 2>/dev/null || true
    remove_cgroup "tamada-$$"
}
