// Extended attributes, access control lists, and the privileges of programs. The helpers `as_root_…` need all privileges.
#include "probe.h"

#include <grp.h>
#include <linux/capability.h>
#include <sys/auxv.h>
#include <sys/prctl.h>
#include <sys/xattr.h>

#define ACCESS "system.posix_acl_access"
#define DEFAULT "system.posix_acl_default"
#define CAPABILITIES "security.capability"

enum { OWNER = 1, USER = 2, OWN_GROUP = 4, GROUP = 8, MASK = 16, OTHERS = 32 };
struct entry { uint16_t kind, permissions; uint32_t id; };

// Sets a list with these entries.
#define SET_LIST(path, name, ...) set_list(path, name, (struct entry[]){__VA_ARGS__}, sizeof((struct entry[]){__VA_ARGS__}))

static int set_list(const char *path, const char *name, struct entry *entries, size_t len) {
    char value[256] = {2};
    memcpy(value + 4, entries, len);
    return lsetxattr(path, name, value, 4 + len, 0);
}

// The permissions of a file, and one of its lists.
static const char *list_of(const char *path, const char *name) {
    static char text[256];
    struct stat status;
    MUST(lstat(path, &status));
    char *end = text + sprintf(text, "%o", status.st_mode & 07777);
    long len = lgetxattr(path, name, buffer, sizeof buffer);
    if (len < 0) sprintf(end, " %s", error_name(errno));
    for (struct entry *it = (struct entry *)(buffer + 4); (char *)it < buffer + len; it++)
        end += sprintf(end, " %d:%d:%o", it->kind, (int)it->id, it->permissions);
    return text;
}

static int is_listed(const char *path, const char *name) {
    long len = MUST(llistxattr(path, buffer, sizeof buffer));
    return memmem(buffer, len, name, strlen(name) + 1) != NULL;
}

static void become(int user, int group) {
    MUST(setgroups(0, NULL));
    MUST(setgid(group));
    MUST(setuid(user));
}

CASE(names) {
    create("f", "");
    MUST(symlink("f", "link"));
    SHOW(setxattr("f", "", "1", 1, 0));
    SHOW(setxattr("f", "other.a", "1", 1, 0));
    SHOW(getxattr("f", "other.a", buffer, 9));
    SHOW(setxattr("f", "system.a", "1", 1, 0));
    SHOW(lsetxattr("link", "user.a", "1", 1, 0));
    SHOW(lgetxattr("link", "user.a", buffer, 9));
    SHOW(getxattr("f", "trusted.a", buffer, 9));
    SHOW(getxattr("/proc/self/status", ACCESS, buffer, 99));
}

CASE(a_list_and_the_permissions_follow_each_other) {
    create("f", "");
    TEXT(list_of("f", ACCESS));
    SHOW(removexattr("f", ACCESS));
    SHOW(SET_LIST("f", ACCESS, {OWNER, 7}, {OWN_GROUP, 5}, {OTHERS, 1}));
    TEXT(list_of("f", ACCESS));
    SHOW(SET_LIST("f", ACCESS, {OWNER, 6, 5}, {USER, 7, 10}, {OWN_GROUP, 4}, {MASK, 6}, {OTHERS, 0}));
    TEXT(list_of("f", ACCESS));
    SHOW(is_listed("f", ACCESS));
    MUST(chmod("f", 0714));
    TEXT(list_of("f", ACCESS));
    SHOW(setxattr("f", ACCESS, "", 0, 0));
    TEXT(list_of("f", ACCESS));
}

CASE(invalid_lists) {
    create("f", "");
    MUST(symlink("f", "link"));
    SHOW(setxattr("f", ACCESS, "\2\0", 2, 0));
    SHOW(setxattr("f", ACCESS, "\1\0\0\0", 4, 0));
    SHOW(setxattr("f", ACCESS, "\2\0\0\0\1", 5, 0));
    SHOW(SET_LIST("f", ACCESS, {OWNER, 6}, {OTHERS, 0}));
    SHOW(SET_LIST("f", ACCESS, {OWN_GROUP, 6}, {OWNER, 6}, {OTHERS, 0}));
    SHOW(SET_LIST("f", ACCESS, {OWNER, 8}, {OWN_GROUP, 6}, {OTHERS, 0}));
    SHOW(SET_LIST("f", ACCESS, {OWNER, 6}, {3, 6}, {OWN_GROUP, 6}, {OTHERS, 0}));
    SHOW(SET_LIST("f", ACCESS, {OWNER, 6}, {USER, 6, 10}, {OWN_GROUP, 6}, {OTHERS, 0}));
    SHOW(SET_LIST("f", ACCESS, {OWNER, 6}, {USER, 6, -1}, {OWN_GROUP, 6}, {MASK, 6}, {OTHERS, 0}));
    SHOW(SET_LIST("f", DEFAULT, {OWNER, 6}, {OWN_GROUP, 6}, {OTHERS, 0}));
    SHOW(removexattr("f", DEFAULT));
    SHOW(SET_LIST("link", ACCESS, {OWNER, 6}, {OWN_GROUP, 6}, {OTHERS, 0}));
    TEXT(list_of("link", ACCESS));
}

CASE(new_files_inherit_the_default_list) {
    MUST(mkdir("d", 0755));
    SHOW(SET_LIST("d", DEFAULT, {OWNER, 7}, {OWN_GROUP, 5}, {GROUP, 7, 10}, {MASK, 7}, {OTHERS, 6}));
    close(MUST(creat("d/f", 0666)));
    MUST(mkdir("d/d", 0771));
    MUST(mkfifo("d/p", 0620));
    TEXT(list_of("d/f", ACCESS));
    TEXT(list_of("d/f", DEFAULT));
    TEXT(list_of("d/d", ACCESS));
    TEXT(list_of("d/d", DEFAULT));
    TEXT(list_of("d/p", ACCESS));
    SHOW(SET_LIST("d", DEFAULT, {OWNER, 7}, {OWN_GROUP, 7}, {OTHERS, 0}));
    close(MUST(creat("d/plain", 0666)));
    TEXT(list_of("d/plain", ACCESS));
}

CASE(a_generated_file_is_the_same_by_its_name_and_when_open) {
    const char *paths[] = {"/proc/sys/kernel/random/uuid", "/proc/mounts", "/proc/uptime", "/proc/self/status", "/proc/net/tcp"};
    for (size_t i = 0; i < COUNT(paths); i++) {
        struct stat named, opened;
        int fd = MUST(open(paths[i], O_RDONLY));
        MUST(stat(paths[i], &named));
        MUST(fstat(fd, &opened));
        int is_same = named.st_dev == opened.st_dev && named.st_ino == opened.st_ino && named.st_mode == opened.st_mode &&
                      named.st_uid == opened.st_uid && named.st_mtime == opened.st_mtime;
        say("%s: same %d, %d names, size %ld", paths[i], is_same, (int)opened.st_nlink, opened.st_size);
        SHOW(read(fd, buffer, 1));
    }
}

HELPER(as_root_names) {
    MUST(chmod(".", 01777));
    create("f", "");
    MUST(chmod("f", 0666));
    MUST(symlink("f", "link"));
    SHOW(setxattr("f", "trusted.a", "1", 1, 0));
    SHOW(setxattr("f", "trusted.a", "2", 1, XATTR_CREATE));
    SHOW(setxattr("f", "trusted.b", "2", 1, XATTR_REPLACE));
    SHOW(setxattr("f", "trusted.", "1", 1, 0));
    SHOW(setxattr("f", "security.a", "3", 1, 0));
    SHOW(setxattr("f", CAPABILITIES, "1", 1, 0));
    SHOW(lsetxattr("link", "trusted.a", "4", 1, 0));
    DATA(getxattr("f", "trusted.a", buffer, 9));
    DATA(lgetxattr("link", "trusted.a", buffer, 9));
    SHOW(is_listed("f", "trusted.a"));
    IN_CHILD(
        become(70, 70);
        DATA(getxattr("f", "trusted.a", buffer, 9));
        DATA(getxattr("f", "security.a", buffer, 9));
        SHOW(is_listed("f", "trusted.a"));
        SHOW(is_listed("f", "security.a"));
        SHOW(setxattr("f", "trusted.a", "1", 1, 0));
        SHOW(setxattr("f", "security.a", "1", 1, 0));
        SHOW(removexattr("f", "security.a"));
        SHOW(setxattr(".", "user.a", "1", 1, 0));
        SHOW(SET_LIST("f", ACCESS, {OWNER, 6}, {OWN_GROUP, 6}, {OTHERS, 0})));
    SHOW(removexattr("f", "trusted.a"));
    SHOW(removexattr("f", "trusted.a"));
}

HELPER(as_root_lists) {
    MUST(chmod(".", 0755));
    create("f", "");
    MUST(chown("f", 1, 2));
    MUST(SET_LIST("f", ACCESS, {OWNER, 2}, {USER, 7, 3}, {USER, 0, 4}, {OWN_GROUP, 4}, {GROUP, 2, 5}, {MASK, 6}, {OTHERS, 5}));
    int users[][2] = {{1, 5}, {3, 9}, {4, 2}, {9, 2}, {9, 5}, {9, 9}};
    for (int round = 0; round < 2; round++, chmod("f", 0205))
        for (size_t i = 0; i < COUNT(users); i++)
            MUST(waitpid(FORK(
                become(users[i][0], users[i][1]);
                say("%d:%d may %d%d%d", users[i][0], users[i][1], !access("f", R_OK), !access("f", W_OK), !access("f", X_OK))), NULL, 0));
}

HELPER(identity) {
    struct __user_cap_data_struct sets[2];
    uid_t users[3], groups[3];
    MUST(getresuid(users, users + 1, users + 2));
    MUST(getresgid(groups, groups + 1, groups + 2));
    MUST(syscall(SYS_capget, &(struct __user_cap_header_struct){_LINUX_CAPABILITY_VERSION_3}, sets));
    say("users %d %d %d, groups %d %d %d, permitted %x, effective %x, secure %ld", users[0], users[1], users[2], groups[0], groups[1],
        groups[2], sets[0].permitted & 0xffff, sets[0].effective & 0xffff, getauxval(AT_SECURE));
}

static void run_as(int user) {
    become(user, user);
    SHOW(execl("./copy", "copy", "identity", NULL));
}

static void set_capabilities(int are_effective, uint32_t permitted) {
    MUST(setxattr("copy", CAPABILITIES, (uint32_t[]){VFS_CAP_REVISION_2 | are_effective, permitted, 0, 0, 0}, 20, 0));
}

HELPER(as_root_programs) {
    MUST(chmod(".", 0755));
    int own = MUST(open("/proc/self/exe", O_RDONLY)), copy = MUST(creat("copy", 0755));
    for (long len; (len = MUST(read(own, buffer, sizeof buffer)));) MUST(write(copy, buffer, len));
    close(copy);
    SHOW(prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0));
    IN_CHILD(run_as(70));
    MUST(chmod("copy", 04755));
    IN_CHILD(run_as(70));
    IN_CHILD(MUST(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)); run_as(70));
    set_capabilities(0, 1 << CAP_KILL);
    IN_CHILD(run_as(70));
    MUST(chown("copy", 5, 6));
    SHOW(is_listed("copy", CAPABILITIES));
    MUST(chmod("copy", 06755));
    IN_CHILD(run_as(70));
    IN_CHILD(run_as(0));
    MUST(chmod("copy", 02745));
    IN_CHILD(run_as(70));
    set_capabilities(1, 1 << CAP_NET_RAW);
    IN_CHILD(run_as(70));
    IN_CHILD(run_as(0));
    IN_CHILD(MUST(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)); run_as(70));
    IN_CHILD(MUST(prctl(PR_CAPBSET_DROP, CAP_NET_RAW)); run_as(70));
    MUST(chmod("copy", 06777));
    IN_CHILD(become(70, 70); MUST(write(MUST(open("copy", O_WRONLY | O_APPEND)), "", 1)));
    SHOW(is_listed("copy", CAPABILITIES));
    TEXT(list_of("copy", ACCESS));
}
