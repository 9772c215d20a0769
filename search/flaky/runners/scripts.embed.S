/* The scripts with which adapters list and run tests, as NUL-terminated strings. */
	.macro script symbol, file
	.globl \symbol
\symbol:
	.incbin "search/flaky/runners/scripts/\file"
	.byte 0
	.endm

	.section .rodata
	script intercept_sh, intercept.sh
	script list_tests_py, list_tests.py
	script one_pytest_py, one_pytest.py
	script loading_py, loading.py
	script no_retries_py, no_retries.py
	script one_unittest_py, one_unittest.py
	script many_tests_py, simrun_many_tests.py
	script events_js, events.cjs
	script node_test_js, node_test.cjs
	script jest_js, jest.cjs
	script vitest_js, vitest.cjs
	script mocha_js, mocha.cjs
	script playwright_js, playwright.cjs
	script launcher_java, SimrunLauncher.java
	script junit4_java, SimrunJunit4.java
	script extension_java, SimrunExtension.java
	.section .note.GNU-stack,"",@progbits
