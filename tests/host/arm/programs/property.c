/* Violates a property of the C SDK. */
#include <simrun.h>

int main(int argc, char **argv)
{
	SIMRUN_ALWAYS(argc > 1, "the program has an argument");
	return 0;
}
