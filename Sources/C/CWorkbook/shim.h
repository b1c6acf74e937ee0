#include <expat.h>
#include <minizip/unzip.h>
