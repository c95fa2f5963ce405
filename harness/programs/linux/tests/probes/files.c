// The content and attributes of files.
#include "probe.h"
#include <sys/sendfile.h>
#include <sys/statfs.h>

CASE(open) {
    SHOW(open("file", O_RDONLY));
    SHOW(open("", O_RDONLY));
    SHOW(open(unmapped, O_RDONLY));
    SHOW(open("missing/file", O_WRONLY | O_CREAT, 0644));
    SHOW(open("new/", O_WRONLY | O_CREAT, 0644));
    create("file", "content");
    SHOW(open("file", O_WRONLY | O_CREAT | O_EXCL, 0644));
    SHOW(open("file", O_RDONLY | O_DIRECTORY));
    SHOW(open("file/", O_RDONLY));
    SHOW(open("file/below", O_WRONLY | O_CREAT, 0644));
    SHOW(open(".", O_WRONLY));
    SHOW(open(".", O_RDONLY | O_CREAT, 0644));
    SHOW(open(".", O_RDONLY | O_TRUNC));
    SHOW(size_of(open("file", O_WRONLY | O_CREAT, 0644)));
    SHOW(size_of(open("file", O_WRONLY | O_TRUNC)));
    SHOW(size_of(creat("created", 0644)));
    // The mode of a new file does not restrict the descriptor that creates it.
    SHOW(write(open("read-only", O_WRONLY | O_CREAT, 0444), "x", 1));
    int folder = open(".", O_RDONLY), file = open("file", O_RDONLY);
    SHOW(openat(folder, "file", O_RDONLY));
    SHOW(openat(file, "file", O_RDONLY));
    SHOW(openat(CLOSED_FD, "file", O_RDONLY));
    SHOW(openat(CLOSED_FD, "/dev/null", O_RDONLY));
    memset(buffer, 'n', 256);
    SHOW(open(buffer, O_WRONLY | O_CREAT, 0644));
    SHOW(open(buffer + 1, O_WRONLY | O_CREAT, 0644));
    memset(buffer, '/', PATH_MAX);
    SHOW(open(buffer, O_RDONLY));
}

CASE(path_descriptors) {
    create("file", "content");
    int fd = SHOW(open("file", O_PATH));
    SHOW(size_of(fd));
    SHOW(read(fd, buffer, 1));
    SHOW(lseek(fd, 0, SEEK_SET));
    SHOW(fsync(fd));
    SHOW(fchmod(fd, 0600));
    EVENTS(fd);
    SHOW(openat(open(".", O_PATH), "file", O_RDONLY));
}

CASE(read_and_write) {
    int fd = file_with("file", "");
    SHOW(write(fd, "hello world", 11));
    SHOW(write(fd, "", 0));
    DATA(read(fd, buffer, 5));
    DATA(pread(fd, buffer, 50, 6));
    DATA(pread(fd, buffer, 5, 100));
    DATA(pread(fd, buffer, 5, -1));
    SHOW(pwrite(fd, "far", 3, 14));
    SHOW(pwrite(fd, "", 0, 100));
    SHOW(pwrite(fd, "x", 1, -1));
    SHOW(lseek(fd, 0, SEEK_CUR));
    SHOW(unread(fd));
    DATA(content_of("file"));
    SHOW(pread(fd, unmapped, 5, 0));
    SHOW(pwrite(fd, unmapped, 5, 0));
    SHOW(write(open("file", O_RDONLY), "x", 1));
    SHOW(read(open("file", O_WRONLY), buffer, 1));
    SHOW(read(open("file", O_WRONLY), buffer, 0));
    SHOW(read(open(".", O_RDONLY), buffer, 1));
    SHOW(read(CLOSED_FD, buffer, 1));
    EVENTS(fd);
}

CASE(large_transfers) {
    size_t len = 3 << 20;
    char *out = malloc(len), *in = malloc(len + 1);
    for (size_t i = 0; i < len; i++) out[i] = i % 251;
    int fd = file_with("file", "");
    SHOW(pwrite(fd, out, len, 77));
    SHOW(pread(fd, in, len + 1, 77));
    SHOW(memcmp(in, out, len) == 0);
}

CASE(append) {
    int other = file_with("file", "abc"), fd = open("file", O_RDWR | O_APPEND);
    SHOW(lseek(fd, 0, SEEK_CUR));
    SHOW(write(fd, "", 0));
    SHOW(lseek(fd, 0, SEEK_CUR));
    SHOW(write(fd, "d", 1));
    SHOW(pwrite(other, "ef", 2, 4));
    SHOW(write(fd, "g", 1));
    SHOW(lseek(fd, 0, SEEK_CUR));
    SHOW(pwrite(fd, "h", 1, 0));
    SHOW(lseek(fd, 0, SEEK_CUR));
    DATA(content_of("file"));
}

CASE(vectors) {
    int fd = file_with("file", "");
    struct iovec out[] = {{"one ", 4}, {NULL, 0}, {"two", 3}}, in[] = {{buffer + 3, 2}, {buffer, 3}, {buffer + 5, 9}};
    volatile int negative = -1;
    SHOW(writev(fd, out, 3));
    SHOW(writev(fd, out, 0));
    SHOW(syscall(SYS_writev, fd, out, negative));
    SHOW(writev(fd, (struct iovec *)buffer, 1025));
    SHOW(writev(fd, unmapped, 1));
    SHOW(pwritev(fd, out, 3, 5));
    DATA(preadv(fd, in, 3, 0));
    DATA(readv(fd, in, 3));
    SHOW(pwritev2(fd, out, 1, -1, 0));
    SHOW(pwritev2(fd, out, 1, 0, RWF_APPEND));
    SHOW(pwritev2(fd, out + 2, 1, 0, RWF_DSYNC));
    DATA(preadv2(fd, in, 3, -1, 0));
    DATA(content_of("file"));
}

CASE(seek) {
    int fd = file_with("file", "0123456789");
    SHOW(lseek(fd, -3, SEEK_END));
    SHOW(lseek(fd, -8, SEEK_CUR));
    SHOW(lseek(fd, -1, SEEK_SET));
    SHOW(lseek(fd, 0, 9));
    SHOW(lseek(fd, 5, SEEK_CUR));
    SHOW(size_of(fd));
    SHOW(write(fd, "x", 1));
    DATA(content_of("file"));
    SHOW(lseek(fd, 2, SEEK_DATA));
    SHOW(lseek(fd, 2, SEEK_HOLE));
    SHOW(lseek(fd, 13, SEEK_DATA));
    SHOW(lseek(fd, 13, SEEK_HOLE));
    SHOW(pwrite(fd, "far", 3, 5L << 30));
    SHOW(size_of(fd));
    DATA(pread(fd, buffer, 9, (5L << 30) - 2));
}

CASE(truncate) {
    int fd = file_with("file", "0123456789");
    lseek(fd, 8, SEEK_SET);
    SHOW(ftruncate(fd, 4));
    SHOW(lseek(fd, 0, SEEK_CUR));
    SHOW(truncate("file", 7));
    DATA(content_of("file"));
    SHOW(ftruncate(fd, -1));
    SHOW(ftruncate(open("file", O_RDONLY), 0));
    SHOW(ftruncate(open(".", O_RDONLY), 0));
    SHOW(ftruncate(1, 0));
    SHOW(truncate(".", 0));
    SHOW(truncate("missing", 0));
}

CASE(fallocate) {
    int fd = file_with("file", "0123456789");
    SHOW(fallocate(fd, 0, 0, 4));
    SHOW(size_of(fd));
    SHOW(fallocate(fd, 0, 8, 8));
    SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 9000));
    SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 2, 3));
    SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 9, 100));
    DATA(content_of("file"));
    SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE, 2, 3));
    SHOW(fallocate(fd, 0, 0, 0));
    SHOW(fallocate(fd, 0, -1, 1));
    SHOW(fallocate(open("file", O_RDONLY), 0, 0, 1));
    SHOW(fallocate(1, 0, 0, 1));
    CODE(posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED));
    CODE(posix_fadvise(CLOSED_FD, 0, 0, POSIX_FADV_DONTNEED));
    DATA(content_of("file"));
}

CASE(sync) {
    int fd = file_with("file", "content");
    SHOW(fsync(fd));
    SHOW(fdatasync(fd));
    SHOW(fsync(open("file", O_RDONLY)));
    SHOW(fsync(open(".", O_RDONLY)));
    SHOW(sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE));
    SHOW(write(open("file", O_WRONLY | O_DSYNC | O_APPEND), "!", 1));
    DATA(content_of("file"));
    SHOW(fsync(1));
    SHOW(fsync(0));
    SHOW(fsync(CLOSED_FD));
    unlink("file");
    SHOW(fsync(fd));
}

static void describe(const char *what, struct stat *status) {
    say("%s: mode %o, %ld links, %ld bytes, is mine: %d", what, status->st_mode, status->st_nlink, status->st_size,
        status->st_uid == geteuid());
}

CASE(stat) {
    struct stat status, other;
    int fd = file_with("file", "content");
    MUST(symlink("file", "link"));
    SHOW(stat("link", &status));
    describe("the target", &status);
    SHOW(lstat("link", &other));
    describe("the link", &other);
    SHOW(status.st_ino == other.st_ino);
    SHOW(syscall(SYS_fstat, fd, &other));
    SHOW(status.st_ino == other.st_ino && status.st_dev == other.st_dev);
    SHOW(status.st_blksize >= 512 && status.st_blocks > 0);
    SHOW(syscall(SYS_stat, "link", &other) == 0 && S_ISREG(other.st_mode));
    SHOW(syscall(SYS_lstat, "link", &other) == 0 && S_ISLNK(other.st_mode));
    SHOW(fstatat(AT_FDCWD, "", &other, AT_EMPTY_PATH) == 0 && S_ISDIR(other.st_mode));
    SHOW(fstatat(fd, "", &other, 0));
    SHOW(fstatat(AT_FDCWD, "file", &other, 1));
    SHOW(stat("file/", &other));
    SHOW(stat("file", unmapped));
    SHOW(fstat(CLOSED_FD, &other));
    struct statx extended;
    SHOW(statx(AT_FDCWD, "link", 0, STATX_BASIC_STATS, &extended));
    SHOW(extended.stx_mask & STATX_BASIC_STATS);
    SHOW(extended.stx_ino == status.st_ino && extended.stx_mode == status.st_mode && extended.stx_size == 7);
    SHOW(statx(AT_FDCWD, "link", AT_SYMLINK_NOFOLLOW, STATX_SIZE, &extended) ?: (long)extended.stx_size);
    SHOW(statx(fd, "", AT_EMPTY_PATH, STATX_SIZE, &extended) ?: (long)extended.stx_size);
    SHOW(statx(AT_FDCWD, "missing", 0, STATX_SIZE, &extended));
    // The standard library of Rust tests for `statx` with this call.
    SHOW(syscall(SYS_statx, 0, NULL, 0, STATX_ALL, NULL));
    struct statfs system;
    SHOW(statfs(".", &system) == 0 && system.f_bavail > 0 && system.f_namelen == 255);
    SHOW(fstatfs(fd, &system));
    SHOW(statfs("missing", &system));
}

static const char *mode_of(const char *path) {
    static char text[16];
    struct stat status;
    MUST(stat(path, &status));
    sprintf(text, "%o", status.st_mode);
    return text;
}

CASE(modes) {
    SHOW(umask(027));
    int fd = MUST(open("file", O_RDWR | O_CREAT, 0666));
    MUST(mkdir("folder", 0777));
    TEXT(mode_of("file"));
    SHOW(strcmp(mode_of("folder") + 2, "750") == 0);
    IN_CHILD(SHOW(umask(0)));
    SHOW(umask(07777));
    SHOW(umask(0));
    SHOW(access("file", R_OK | W_OK));
    SHOW(access("file", X_OK));
    SHOW(access("folder", R_OK | W_OK | X_OK));
    SHOW(access("missing", F_OK));
    SHOW(access("file", 8));
    SHOW(chmod("file", 0170755));
    TEXT(mode_of("file"));
    SHOW(faccessat(AT_FDCWD, "file", X_OK, AT_EACCESS));
    SHOW(fchmod(fd, 0600));
    TEXT(mode_of("file"));
    SHOW(fchmodat(AT_FDCWD, "missing", 0600, 0));
    SHOW(chown("file", -1, -1));
    SHOW(fchown(fd, geteuid(), getegid()));
    SHOW(chown("missing", -1, -1));
}

CASE(times) {
    struct stat status;
    int fd = file_with("file", "");
    SHOW(utimensat(AT_FDCWD, "file", (struct timespec[]){{1000, 1}, {2000, 2}}, 0));
    fstat(fd, &status);
    say("modified at %ld.%09ld", status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
    SHOW(futimens(fd, (struct timespec[]){{3000, 0}, {0, UTIME_OMIT}}));
    SHOW(fstat(fd, &status) ?: status.st_mtime);
    SHOW(futimens(fd, (struct timespec[]){{0, 0}, {0, 1000000000}}));
    SHOW(utimensat(AT_FDCWD, "missing", NULL, 0));
    time_t before = time(NULL) - 2;
    MUST(write(fd, "x", 1));
    SHOW(fstat(fd, &status) == 0 && status.st_mtime >= before && status.st_mtime <= time(NULL) + 2);
    SHOW(utimes("file", (struct timeval[]){{5, 0}, {6, 0}}));
    SHOW(fstat(fd, &status) ?: status.st_mtime);
    SHOW(futimens(fd, NULL));
    SHOW(fstat(fd, &status) == 0 && status.st_mtime >= before);
}

CASE(sendfile) {
    int from = file_with("from", "0123456789"), to = file_with("to", ""), ends[2];
    off_t offset = 6;
    MUST(pipe(ends));
    SHOW(sendfile(to, from, NULL, 4));
    SHOW(sendfile(to, from, &offset, 100));
    SHOW(offset);
    SHOW(sendfile(to, from, &offset, 100));
    SHOW(lseek(from, 0, SEEK_CUR));
    DATA(content_of("to"));
    SHOW(sendfile(ends[1], from, NULL, 3));
    DATA(read(ends[0], buffer, 9));
    SHOW(sendfile(open("to", O_RDONLY), from, NULL, 1));
    SHOW(sendfile(to, open("from", O_WRONLY), NULL, 1));
    SHOW(sendfile(open("to", O_WRONLY | O_APPEND), from, NULL, 1));
}

CASE(devices) {
    struct stat status;
    int null = MUST(open("/dev/null", O_RDWR | O_TRUNC | O_CREAT, 0644)), zero = MUST(open("/dev/zero", O_RDWR));
    SHOW(write(null, "abc", 3));
    SHOW(read(null, buffer, 3));
    SHOW(lseek(null, 5, SEEK_SET));
    SHOW(fstat(null, &status) == 0 && S_ISCHR(status.st_mode) ? status.st_rdev : 0);
    SHOW(isatty(null));
    EVENTS(null);
    strcpy(buffer, "abcd");
    DATA(read(zero, buffer, 4));
    DATA(pread(zero, buffer, 4, 100));
    SHOW(write(zero, "abc", 3));
    int random = MUST(open("/dev/urandom", O_RDONLY));
    SHOW(read(random, buffer, 32));
    SHOW(read(random, buffer + 32, 32));
    SHOW(memcmp(buffer, buffer + 32, 32) != 0);
    SHOW(write(random, "x", 1));
    SHOW(read(open("/dev/random", O_RDONLY), buffer, 8));
    SHOW(write(open("/dev/full", O_WRONLY), "x", 1));
}
