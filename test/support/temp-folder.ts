import { mkdirSync, mkdtempSync, realpathSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, onTestFinished } from 'vitest'

/** Creates a folder with the given files (contents by relative path), and removes it when the current test ends. */
export function temporaryFolder(files: Readonly<Record<string, string>> = {}): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'petrel-test-')))
  onTestFinished(() => remove(folder))
  writeFiles(folder, files)
  return folder
}

/** Like `temporaryFolder`, but the folder is removed after all tests of the enclosing suite. */
export function sharedFolder(files: Readonly<Record<string, string>> = {}): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'petrel-test-')))
  afterAll(() => remove(folder))
  writeFiles(folder, files)
  return folder
}

/** Retries, because a process that is shutting down may still add a file. `rmSync` would not list the folder again. */
async function remove(folder: string): Promise<void> {
  await rm(folder, { recursive: true, force: true, maxRetries: 10 })
}

export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
}
