/* The program's other file, or its library. */
int part(int n);

int part(int n)
{
	if (n % 2)
		return n > 5 ? n : -n;
	return n / 2;
}
