#include <md4c-html.h>
#include <qrencode.h>
