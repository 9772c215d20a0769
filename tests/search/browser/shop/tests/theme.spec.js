const { test, expect } = require('@playwright/test');

for (const version of ['racy', 'fixed']) {
  test(`${version}: shows the user's theme`, async ({ page }) => {
    await page.goto(`/theme.html?${version}`);
    await expect(page.locator('#theme')).toBeVisible();
    expect(await page.textContent('#theme')).toBe('dark');
  });
}
