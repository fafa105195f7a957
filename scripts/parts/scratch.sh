# Tests write and sync very many small files, so these go to /dev/shm if it has room and TMPDIR is not set. Sourced by scripts.
has_scratch_in_memory() {
    [ -z "${TMPDIR:-}" ] || return 1
    df -Pk /dev/shm 2>/dev/null | awk 'END { exit $4 < 8000000 }' && ! grep -q ' /dev/shm .*noexec' /proc/mounts
}
