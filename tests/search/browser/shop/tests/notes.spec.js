const { test, expect } = require('@playwright/test');

test.describe('a note', { tag: '@notes' }, () => {
  test.describe.configure({ retries: 1 });
  test.beforeEach(async ({ page }) => {
    await page.goto('/notes.html');
    await page.click('button');
  });

  test('racy: is saved', async ({ page }) => {
    await page.waitForTimeout(50);
    expect(await page.textContent('#state')).toBe('Saved');
  });

  test('fixed: is saved', async ({ page }) => {
    await expect(page.locator('#state')).toHaveText('Saved');
  });
});
