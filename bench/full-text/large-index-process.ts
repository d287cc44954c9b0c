/** The JSON output of this child process, which indexes the given number of files and times some queries. */
import { fullTextIndex } from '../../nodes/full-text/full-text-index.ts'
import { median } from '../measure.ts'
import { madeFile, madeWord } from './made-files.ts'

export interface LargeIndex {
  /** Heap use after garbage collection, including the files. */
  readonly mebibytes: number
  readonly textMebibytes: number
  readonly searches: readonly { readonly what: string; readonly ms: number }[]
}

const TIMES = 5
/** From cheapest to most expensive. */
const REQUESTS: Readonly<Record<string, string>> = {
  rare: madeWord(50_000),
  'two-words': `${madeWord(100)} ${madeWord(300)}`,
  prefix: `${madeWord(300)}*`,
  common: madeWord(1),
  phrase: `"${madeWord(1)} ${madeWord(2)}"`,
}

const before = heapBytes()
const index = fullTextIndex()
let textBytes = 0
for (let number = 0; number < Number(process.argv[2]); number++) {
  const file = madeFile(number)
  // V8 stores Latin-1 text with one byte per character.
  textBytes += file.text.length
  index.add(file)
}
const result: LargeIndex = {
  mebibytes: (heapBytes() - before) / 2 ** 20,
  textMebibytes: textBytes / 2 ** 20,
  searches: Object.entries(REQUESTS).map(([what, words]) => ({ what, ms: processorMs(words) })),
}
process.stdout.write(JSON.stringify(result))

function heapBytes(): number {
  globalThis.gc?.()
  return process.memoryUsage().heapUsed
}

function processorMs(words: string): number {
  const times = Array.from({ length: TIMES }, () => {
    const start = process.cpuUsage()
    index.search({ words, limit: 10 })
    const { user, system } = process.cpuUsage(start)
    return (user + system) / 1000
  })
  return median(times)
}
