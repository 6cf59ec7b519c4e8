// slow-volume DIRECTORY BACKING_FILE: mounts DIRECTORY with the one file `image`, which has the content of BACKING_FILE and the
// speed of an ordinary cloud volume. A loop device makes a disk of it. Runs until the directory is unmounted.
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fcntl.h>
#include <fuse.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { OPERATIONS_PER_SECOND = 3000, BYTES_PER_SECOND = 125 << 20 };
static const int64_t SECOND = 1000000000;

// The volume may catch up on this much time, or a late wake-up would make it slower than it should be.
static const int64_t BURST = 20000000;

static int backing;

// Delays the caller until the volume has had time for one more request.
static void throttle(size_t bytes) {
    static int64_t free_at;
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    int64_t earliest = time.tv_sec * SECOND + time.tv_nsec - BURST;
    int64_t by_size = (int64_t)bytes * SECOND / BYTES_PER_SECOND, by_count = SECOND / OPERATIONS_PER_SECOND;
    free_at = (free_at > earliest ? free_at : earliest) + (by_size > by_count ? by_size : by_count);
    if (free_at > earliest + BURST) {
        struct timespec until = {.tv_sec = free_at / SECOND, .tv_nsec = free_at % SECOND};
        clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, NULL);
    }
}

static int volume_getattr(const char *path, struct stat *status, struct fuse_file_info *) {
    if (strcmp(path, "/") == 0) {
        status->st_mode = S_IFDIR | 0755;
        return 0;
    }
    return strcmp(path, "/image") != 0 ? -ENOENT : fstat(backing, status) == 0 ? 0 : -errno;
}

static int volume_read(const char *, char *buffer, size_t bytes, off_t offset, struct fuse_file_info *) {
    throttle(bytes);
    ssize_t done = pread(backing, buffer, bytes, offset);
    return done < 0 ? -errno : (int)done;
}

static int volume_write(const char *, const char *buffer, size_t bytes, off_t offset, struct fuse_file_info *) {
    throttle(bytes);
    ssize_t done = pwrite(backing, buffer, bytes, offset);
    return done < 0 ? -errno : (int)done;
}

static void *volume_init(struct fuse_conn_info *, struct fuse_config *config) {
    config->direct_io = 1;
    return NULL;
}

int main(int count, char **arguments) {
    if (count != 3 || (backing = open(arguments[2], O_RDWR)) < 0) {
        fputs("usage: slow-volume DIRECTORY BACKING_FILE\n", stderr);
        return 2;
    }
    const struct fuse_operations operations = {.init = volume_init, .getattr = volume_getattr, .read = volume_read, .write = volume_write};
    // One thread, so that the requests queue.
    char *options[] = {arguments[0], "-s", arguments[1]};
    return fuse_main(3, options, &operations, NULL);
}
