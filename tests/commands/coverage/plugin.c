/* The library of paths.c. */
int plugin(int value);

static volatile int state = 7;

int plugin(int value)
{
	if (value == 1)
		return state;
	for (int i = 0; i < value; i++)
		state += i;
	return -state;
}
