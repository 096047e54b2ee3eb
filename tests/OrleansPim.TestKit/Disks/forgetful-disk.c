// A disk that forgets what a failed fsync did not bring to it, as Linux treats such pages: they are clean afterwards, programs go on reading them from
// memory, and no later fsync writes them (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020). On ext4 it does not even help to write
// them again, if their blocks were new: they stay lost until the kernel has forgotten them.
//
// gcc -shared -fPIC -o disk.so forgetful-disk.c; gcc -DPOWER_CUT -o power-cut forgetful-disk.c; DISK=FOLDER LD_PRELOAD=./disk.so PROGRAM
// What the disk holds of each region.db and region.db-wal is kept in FOLDER. `power-cut FILE...` puts that in the place of the files.
// A file FOLDER/REGION-db.WHAT or FOLDER/REGION-wal.WHAT asks for a failure, once unless said otherwise:
//   fail    the next fsync fails       kill    the same, and the process dies in it
//   broken  as long as it is there, every fsync fails
//   lose    as long as it is there, what is written is lost in the background; the next fsync of each descriptor that is open says so
// The fsync of a region's folder fails as long as there is a file FOLDER/REGION-folder.broken.
// Of other files, the disk forgets nothing. These variables hold a pattern for the whole path:
//   BROKEN_SYNC       every fsync fails                INTERRUPTED_SYNC  every other fsync is interrupted by a signal
//   LAST_RENAME       after a rename to this path, every fsync fails
//   RIVAL             another process creates the file just before a rename or link does, and writes RIVAL_TEXT into it
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PAGE = 4096, DESCRIPTORS = 65536, PATH = 4096 };

// Failures so far, and whether anybody was told of the last one; then one byte for each page.
enum { DIRTY = 1, LOST = 2 };
struct errors { unsigned count, told; };
struct file { int image, pages; struct errors errors; };

typedef void *(*find)(void *, const char *);
static find real_dlsym(void)
{
    static find found;
    return found ? found : (found = (find)dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34"));
}

#define REAL(name) ((__typeof__(&name))real_dlsym()(RTLD_NEXT, #name))

#ifndef POWER_CUT
static int path_of(int fd, char *path)
{
    char link[64];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, PATH - 1);
    if (length <= 0) return 0;
    path[length] = 0;
    char *name = strrchr(path, '/');
    return name && (!strcmp(name, "/region.db") || !strcmp(name, "/region.db-wal") || !strcmp(name, "/region.db-new") || !strcmp(name, "/region.db-new-wal"));
}

static int asked(const char *path, const char *what)
{
    char region[PATH], trigger[2 * PATH];
    strcpy(region, path);
    int is_log = strstr(path, "-wal") != 0;
    *strrchr(region, '/') = 0;
    snprintf(trigger, sizeof trigger, "%s/%s-%s.%s", getenv("DISK"), strrchr(region, '/') + 1, is_log ? "wal" : "db", what);
    return strcmp(what, "broken") && strcmp(what, "lose") ? unlink(trigger) == 0 : access(trigger, F_OK) == 0;
}

static int is_broken_folder(int fd)
{
    char link[64], path[PATH] = "", trigger[2 * PATH];
    struct stat state;
    if (!getenv("DISK") || fstat(fd, &state) || !S_ISDIR(state.st_mode)) return 0;
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (readlink(link, path, PATH - 1) <= 0 || !strrchr(path, '/')) return 0;
    snprintf(trigger, sizeof trigger, "%s/%s-folder.broken", getenv("DISK"), strrchr(path, '/') + 1);
    return access(trigger, F_OK) == 0;
}

#endif

static void copy(int from, int to, off_t begin, off_t end)
{
    char page[PAGE];
    for (off_t at = begin; at < end; at += PAGE) {
        ssize_t length = pread(from, page, PAGE, at);
        if (length > 0 && REAL(pwrite)(to, page, length, at) != length) abort();
    }
}

// What is known of a file that is seen for the first time is taken to be on the disk.
static int open_file(int fd, struct file *file)
{
    char name[PATH];
    struct statx id;
    struct stat state;
    if (statx(fd, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &id)) return 0;
    int length = snprintf(name, sizeof name, "%s/%llx-%llx-%x.image", getenv("DISK"), (long long)id.stx_ino, (long long)id.stx_btime.tv_sec, id.stx_btime.tv_nsec);
    file->image = REAL(open)(name, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    strcpy(name + length - 5, "pages");
    file->pages = REAL(open)(name, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (file->image < 0 || file->pages < 0) abort();
    flock(file->pages, LOCK_EX);
    if (pread(file->pages, &file->errors, 8, 0) == 8) return 1;
    file->errors = (struct errors){ 0, 0 };
    if (fstat(fd, &state)) abort();
    copy(fd, file->image, 0, state.st_size);
    return 1;
}

static void close_file(struct file *file)
{
    if (REAL(pwrite)(file->pages, &file->errors, 8, 0) != 8) abort();
    close(file->image);
    close(file->pages);
}

#ifndef POWER_CUT
static unsigned told[DESCRIPTORS];
static pthread_mutex_t turn = PTHREAD_MUTEX_INITIALIZER;

static char get(struct file *file, off_t page)
{
    char mark = 0;
    return pread(file->pages, &mark, 1, page + 8) == 1 ? mark : 0;
}

static void set(struct file *file, off_t page, char mark)
{
    if (REAL(pwrite)(file->pages, &mark, 1, page + 8) != 1) abort();
}

// Every page that is to be written counts as written from now on, whether it was or not.
static void clean(int fd, struct file *file, int is_written)
{
    struct stat known, state;
    if (fstat(file->pages, &known) || fstat(fd, &state)) abort();
    for (off_t page = 0; page < known.st_size - 8; page++) {
        char mark = get(file, page);
        if (!(mark & DIRTY)) continue;
        if (is_written && !(mark & LOST)) copy(fd, file->image, page * PAGE, (page + 1) * PAGE);
        set(file, page, is_written ? mark & LOST : LOST);
    }
    if (is_written && REAL(ftruncate)(file->image, state.st_size)) abort();
    if (!is_written) { file->errors.count++; file->errors.told = 0; }
}

static void written(int fd, off_t offset, size_t length, int is_before)
{
    char path[PATH];
    struct file file;
    if (fd < 0 || !getenv("DISK") || !path_of(fd, path)) return;
    int error = errno;
    pthread_mutex_lock(&turn);
    if (open_file(fd, &file)) {
        for (off_t page = offset / PAGE; !is_before && length && page <= (off_t)(offset + length - 1) / PAGE; page++)
            set(&file, page, get(&file, page) | DIRTY);
        if (!is_before && asked(path, "lose")) clean(fd, &file, 0);
        close_file(&file);
    }
    pthread_mutex_unlock(&turn);
    errno = error;
}

static int synchronised(int fd)
{
    char path[PATH];
    struct file file;
    if (!getenv("DISK") || !path_of(fd, path) || fd >= DESCRIPTORS) return 1;
    pthread_mutex_lock(&turn);
    int dies = 0, good = 1;
    if (open_file(fd, &file)) {
        if ((dies = asked(path, "kill")) || asked(path, "fail") || asked(path, "broken")) clean(fd, &file, 0);
        else clean(fd, &file, 1);
        good = told[fd] == file.errors.count;
        told[fd] = file.errors.count;
        file.errors.told |= !good;
        close_file(&file);
    }
    if (dies) kill(getpid(), SIGKILL);
    pthread_mutex_unlock(&turn);
    return good;
}

// What the kernel has forgotten is read from the disk.
static void forgotten(int fd, off_t offset)
{
    char path[PATH];
    struct file file;
    struct stat known, state;
    if (!getenv("DISK") || !path_of(fd, path)) return;
    pthread_mutex_lock(&turn);
    if (open_file(fd, &file)) {
        if (fstat(file.pages, &known) || fstat(fd, &state)) abort();
        for (off_t page = offset / PAGE; page < known.st_size - 8; page++) {
            if (get(&file, page) != LOST) continue;
            char content[PAGE] = { 0 };
            off_t left = state.st_size - page * PAGE;
            if (pread(file.image, content, PAGE, page * PAGE) < 0) abort();
            if (left > 0 && REAL(pwrite)(fd, content, left < PAGE ? left : PAGE, page * PAGE) < 0) abort();
            set(&file, page, 0);
        }
        close_file(&file);
    }
    pthread_mutex_unlock(&turn);
}

// Who opens a file is told of the last failure only if nobody was told before.
static int opened(int fd)
{
    char path[PATH];
    struct file file;
    if (fd < 0 || fd >= DESCRIPTORS || !getenv("DISK") || !path_of(fd, path)) return fd;
    pthread_mutex_lock(&turn);
    if (open_file(fd, &file)) {
        told[fd] = file.errors.count - (file.errors.count && !file.errors.told);
        close_file(&file);
    }
    pthread_mutex_unlock(&turn);
    return fd;
}

#define MODE(flags) mode_t mode = 0; if ((flags) & O_CREAT) { va_list rest; va_start(rest, flags); mode = va_arg(rest, mode_t); va_end(rest); }
int open(const char *path, int flags, ...)   { MODE(flags) return opened(REAL(open)(path, flags, mode)); }
int open64(const char *path, int flags, ...) { MODE(flags) return opened(REAL(open64)(path, flags, mode)); }

#define WRITE(name, type) ssize_t name(int fd, const void *bytes, size_t length, type offset) \
    { written(fd, offset, 0, 1); ssize_t done = REAL(name)(fd, bytes, length, offset); if (done > 0) written(fd, offset, done, 0); return done; }
WRITE(pwrite, off_t)
WRITE(pwrite64, off64_t)

static int matches(const char *variable, const char *path) { return getenv(variable) && !fnmatch(getenv(variable), path, 0); }

static void run_rival(const char *path)
{
    int fd = matches("RIVAL", path) ? REAL(open)(path, O_WRONLY | O_CREAT | O_EXCL, 0600) : -1;
    if (fd >= 0 && (dprintf(fd, "%s", getenv("RIVAL_TEXT")) < 0 || close(fd))) abort();
}

static int has_failed;
int rename(const char *from, const char *to) { run_rival(to); has_failed |= matches("LAST_RENAME", to); return REAL(rename)(from, to); }
int link(const char *from, const char *to)   { run_rival(to); return REAL(link)(from, to); }

int fsync(int fd)
{
    static __thread int is_interrupted;
    char path[PATH] = "";
    path_of(fd, path);
    if (matches("INTERRUPTED_SYNC", path) && (is_interrupted = !is_interrupted)) { errno = EINTR; return -1; }
    if (!has_failed && !matches("BROKEN_SYNC", path) && !is_broken_folder(fd) && synchronised(fd)) return REAL(fsync)(fd);
    errno = EIO;
    return -1;
}

int fdatasync(int fd)
{
    char path[PATH] = "";
    path_of(fd, path);
    if (!matches("BROKEN_SYNC", path) && synchronised(fd)) return REAL(fdatasync)(fd);
    errno = EIO;
    return -1;
}

int posix_fadvise(int fd, off_t offset, off_t length, int advice)
{
    if (advice == POSIX_FADV_DONTNEED) forgotten(fd, offset);
    return REAL(posix_fadvise)(fd, offset, length, advice);
}

// .NET asks for the C library's own functions by name.
void *dlsym(void *library, const char *name)
{
    if (library != RTLD_NEXT && !strcmp(name, "fsync")) return (void *)fsync;
    if (library != RTLD_NEXT && !strcmp(name, "link")) return (void *)link;
    if (library != RTLD_NEXT && !strcmp(name, "posix_fadvise")) return (void *)posix_fadvise;
    return real_dlsym()(library, name);
}
#else
int main(int count, char **files)
{
    for (int index = 1; index < count; index++) {
        struct file file;
        struct stat state;
        int fd = open(files[index], O_RDWR);
        if (fd < 0) continue;
        if (!open_file(fd, &file) || fstat(file.image, &state) || ftruncate(fd, 0)) abort();
        copy(file.image, fd, 0, state.st_size);
        if (ftruncate(fd, state.st_size) || ftruncate(file.pages, 0)) abort();
        file.errors = (struct errors){ 0, 0 };
        close_file(&file);
        close(fd);
    }
    return 0;
}
#endif
