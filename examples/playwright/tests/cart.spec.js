const { test, expect } = require('@playwright/test');

test('racy: adds to the cart', async ({ page }) => {
  await page.goto('/cart.html');
  await page.click('button');
  await expect(page.locator('#total')).toHaveText('25');
});

test('fixed: adds to the cart', async ({ page }) => {
  await page.goto('/cart.html');
  await expect(page.locator('#price')).toHaveText('25');
  await page.click('button');
  await expect(page.locator('#total')).toHaveText('25');
});
