import { expect } from '@jest/globals';
import type { Browser, Locator, Page } from 'playwright-core';

export const DESKTOP = { width: 1280, height: 900 };
export const PHONE = { width: 390, height: 844 };

/**
 * Opens the console for `use`, and fails if the page throws, logs an error, or gets an error response.
 * @param provoked the statuses of the errors that the test causes on purpose
 */
export async function visitConsole(
  browser: Browser,
  url: string,
  use: (page: Page) => Promise<void>,
  { viewport = DESKTOP, provoked = [] }: { viewport?: typeof DESKTOP | undefined; provoked?: number[] } = {},
): Promise<void> {
  const context = await browser.newContext({ viewport, locale: 'en-GB' });
  const page = await context.newPage();
  const wrong: string[] = [];
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type()) && !message.text().startsWith('Failed to load resource'))
      wrong.push(message.text());
  });
  page.on('pageerror', (error) => wrong.push(error.message));
  page.on('response', (response) => {
    // A test may type an answer wrongly on purpose.
    const isTyped = response.status() === 422 && response.url().endsWith('/answer');
    if (response.status() >= 400 && !isTyped && !provoked.includes(response.status()))
      wrong.push(`${response.url()} ${response.status()}`);
  });
  try {
    await page.goto(url);
    await page.getByText('live', { exact: true }).first().waitFor();
    await use(page);
    expect(wrong).toEqual([]);
  } finally {
    await context.close();
  }
}

/** Presses Tab until the control of this name has the focus. */
export async function tabTo(page: Page, role: Parameters<Page['getByRole']>[0], name: string): Promise<void> {
  const control = page.getByRole(role, { name, exact: true });
  await control.waitFor();
  for (let presses = 0; presses < 40; presses += 1) {
    await page.keyboard.press('Tab');
    if ((await control.and(page.locator(':focus')).count()) === 1) return;
  }
  throw new Error(`no way by keyboard to ${role} ${name}`);
}

/**
 * Asserts that no page is wider than the window, and that each control has a name.
 * @param pages a text to wait for, by address
 */
export async function expectPagesToFit(page: Page, pages: Record<string, string>): Promise<void> {
  for (const [address, text] of Object.entries(pages)) {
    await page.evaluate(`location.hash = ${JSON.stringify(address)}`);
    await page.getByRole('main').getByText(text).first().waitFor();
    const unnamed = (await page.locator('body').ariaSnapshot())
      .split('\n')
      .filter((line) =>
        /^\s*- (button|link|textbox|searchbox|combobox|spinbutton|region|img|heading)(?! ["/])/.test(line),
      );
    const width = await page.evaluate('document.documentElement.scrollWidth');
    expect({ address, unnamed, width }).toEqual({ address, unnamed: [], width: page.viewportSize()?.width });
  }
}

/** Presses a button, and answers the question that it asks. @returns that question */
export async function answerDialog(page: Page, button: Locator, answer: string | boolean): Promise<string> {
  const asked = page.waitForEvent('dialog');
  const pressed = button.click();
  const dialog = await asked;
  await (answer === false ? dialog.dismiss() : dialog.accept(answer === true ? undefined : answer));
  await pressed;
  return dialog.message();
}
