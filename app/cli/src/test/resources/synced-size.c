/* Preloaded by VolatileDisk. In place of a sync, it notes the file's size in an extended attribute, which follows renames and links. */
#define _GNU_SOURCE
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <unistd.h>

static const char *ATTRIBUTE = "user.synced";
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void note(int fd, long size, int grows) {
    char text[24] = {0};
    pthread_mutex_lock(&lock);
    fgetxattr(fd, ATTRIBUTE, text, sizeof text - 1);
    if (grows ? size > atol(text) : size < atol(text)) {
        fsetxattr(fd, ATTRIBUTE, text, sprintf(text, "%ld", size), 0);
    }
    pthread_mutex_unlock(&lock);
}

int fsync(int fd) {
    struct stat file;
    if (fstat(fd, &file) != 0) {
        return -1;
    }
    if (S_ISREG(file.st_mode)) {
        usleep(1000); /* so that the power also fails during syncs */
        note(fd, file.st_size, 1);
    }
    return 0;
}

int fdatasync(int fd) {
    return fsync(fd);
}

int ftruncate(int fd, off_t size) {
    note(fd, size, 0);
    return syscall(SYS_ftruncate, fd, size);
}

int ftruncate64(int fd, off64_t size) {
    return ftruncate(fd, size);
}
