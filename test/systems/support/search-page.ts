import { expect } from 'vitest'
import type { BrowserPage } from '../../support/browser-session.ts'

export const PASSWORD = 'correct horse'

/** The text of the first element that matches, or nothing while it is not visible. */
export function visibleText(page: BrowserPage, selector: string): Promise<unknown> {
  const element = `document.querySelector(${JSON.stringify(selector)})`
  return page.evaluate(`${element}?.checkVisibility() ? ${element}.textContent : ''`)
}

/** Waits until the element is visible and its text matches, even across a reload. */
export async function shows(page: BrowserPage, selector: string, words: RegExp): Promise<void> {
  await expect.poll(() => visibleText(page, selector), { timeout: 40_000 }).toMatch(words)
}

export async function logIn(page: BrowserPage, name: string): Promise<void> {
  await page.type('#login-name', name)
  await page.type('#login-password', PASSWORD)
  await page.press('Enter')
  await shows(page, '#who', new RegExp(`^${name.trim()}$`))
}
