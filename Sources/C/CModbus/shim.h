#include <modbus/modbus.h>
#include <sys/file.h>
