/* Has the section of clang's -fsanitize-coverage=trace-pc-guard, an option that the cross compiler lacks. */
__attribute__((section("__sancov_guards"))) int guard;

int main(void)
{
	return guard;
}
