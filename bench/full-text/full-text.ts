import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import MiniSearch from 'minisearch'
import { fullTextIndex, type IndexedFile } from '../../nodes/full-text/full-text-index.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { median } from '../measure.ts'
import type { LargeIndex } from './large-index-process.ts'
import { madeFile, madeWord } from './made-files.ts'

const FILES = 5000
const SEARCHES = 300
const ROUNDS = 5
const LARGE = 100_000

interface Rates {
  readonly index: number
  readonly search: number
}

/** Compares the index with default minisearch on the same files. Uses CPU time, because the host may be shared. */
export function fullText(): readonly Figure[] {
  const files = Array.from({ length: FILES }, (_, number) => madeFile(number))
  const requests = Array.from({ length: SEARCHES }, (_, number) => `${madeWord(20 + number)} ${madeWord(400 - number)}`)
  const rounds = Array.from({ length: ROUNDS + 1 }, () => ({
    bare: bareRates(files, requests),
    own: ownRates(files, requests),
  })).slice(1)
  return (['index', 'search'] as const).flatMap((what) => [
    { name: `full-text/${what}`, value: median(rounds.map(({ own }) => own[what])), unit: UNITS[what] },
    {
      name: `full-text/${what}/bare`,
      value: median(rounds.map(({ own, bare }) => own[what] / bare[what])),
      unit: 'ratio',
    },
  ])
}

const UNITS: Readonly<Record<keyof Rates, string>> = { index: 'files/s of CPU time', search: 'searches/s of CPU time' }

function ownRates(files: readonly IndexedFile[], requests: readonly string[]): Rates {
  const index = fullTextIndex()
  return {
    index: processorRate(files, (file) => index.add(file)),
    search: processorRate(requests, (words) => index.search({ words, limit: 10 })),
  }
}

function bareRates(files: readonly IndexedFile[], requests: readonly string[]): Rates {
  const index = new MiniSearch<IndexedFile>({ fields: ['name', 'folder', 'text'] })
  return {
    index: processorRate(files, (file) => index.add(file)),
    search: processorRate(requests, (words) => index.search(words, { combineWith: 'AND' })),
  }
}

function processorRate<Item>(items: readonly Item[], work: (item: Item) => unknown): number {
  const before = process.cpuUsage()
  for (const item of items) work(item)
  const { user, system } = process.cpuUsage(before)
  return items.length / ((user + system) / 1e6)
}

/** Measures memory use and query time for 100,000 files in a child process. */
export function fullTextLarge(): readonly Figure[] {
  const script = fileURLToPath(new URL('large-index-process.js', import.meta.url))
  const options = ['--expose-gc', '--max-old-space-size=8192']
  const { stdout } = spawnSync(process.execPath, [...options, script, String(LARGE)], { encoding: 'utf8' })
  const { textMebibytes, mebibytes, searches } = JSON.parse(stdout) as LargeIndex
  return [
    { name: 'full-text-large', value: mebibytes, unit: `MiB for ${LARGE} files` },
    { name: 'full-text-large/text', value: textMebibytes, unit: 'MiB of stored text' },
    ...searches.map(({ what, ms }) => ({ name: `full-text-large/${what}`, value: ms, unit: 'ms of CPU time' })),
  ]
}
