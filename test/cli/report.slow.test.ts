import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { petrel, petrelJson } from './support/petrel.ts'

/** A small failure that needs no shrinking: the register answers before its disk has the value. */
const folder = mkdtempSync(join(tmpdir(), 'petrel-report-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
beforeAll(() => {
  petrel(folder, ['init'])
  petrel(folder, [
    'run',
    'register',
    '--bug',
    'skips-sync',
    '--operations',
    '20',
    '--bail',
    '--no-shrink',
    '--output-file',
    'failure.txt',
  ])
}, 120_000)

describe('petrel report', { timeout: 120_000 }, () => {
  test('writes a history that gets the same verdict from petrel check', () => {
    const { status, stdout } = petrel(folder, [
      'report',
      'failure.txt',
      '--format',
      'jsonl',
      '--output-file',
      'h.jsonl',
    ])
    expect([status, stdout]).toEqual([0, 'Wrote the jsonl report for register to h.jsonl\n'])
    expect(readFileSync(join(folder, 'h.jsonl'), 'utf8')).toContain('"type":"invoke"')
    expect(petrelJson(folder, ['check', 'h.jsonl', '--model', 'register']).verdict).toBe('violated')
  })

  test('prints only the document to standard output', () => {
    const { status, stdout } = petrel(folder, ['report', 'failure.txt', '--format', 'perfetto'])
    expect(status).toBe(0)
    expect(JSON.parse(stdout).traceEvents.length).toBeGreaterThan(100)
  })

  test('shows the page in a browser', () => {
    writeFileSync(join(folder, 'browser'), '#!/bin/sh\necho "$1" > shown.txt\n', { mode: 0o755 })
    const order = ['report', 'failure.txt', '--open', '--output-file', 'page.html']
    expect(petrel(folder, order, { BROWSER: './browser' }).status).toBe(0)
    expect(readFileSync(join(folder, 'page.html'), 'utf8')).toMatch(/^<!doctype html>/)
    expect(petrel(folder, order, { BROWSER: './nobody' }).stderr).toContain('in a browser')
    expect(petrel(folder, [...order, '--format', 'edn']).stderr).toContain('--open only works with HTML')
  })

  test('rejects an invalid format, output path or token', () => {
    const unknown = petrel(folder, ['report', 'failure.txt', '--format', 'pdf'])
    expect([unknown.status, unknown.stderr]).toEqual([64, expect.stringContaining('Allowed choices are')])
    const nowhere = petrel(folder, ['report', 'failure.txt', '--format', 'edn', '--output-file', 'no/where.edn'])
    expect([nowhere.status, nowhere.stderr]).toEqual([64, expect.stringContaining('there is no folder')])
    expect(petrel(folder, ['report', 'no-token', '--format', 'edn']).status).toBe(64)
  })
})
