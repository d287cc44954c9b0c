import type { IndexedFile } from '../../nodes/full-text/full-text-index.ts'
import { independentStream } from '../../sim/random/random.ts'

const WORDS_PER_FILE = 300
const VOCABULARY = 200_000
const SYLLABLES = ['ca', 'sa', 'ñu', 'ré', 'to', 'mi', 'ble', 'in', 'for', 'me', 'al', 'do', 'pe', 'la', 'tra', 'ción']

/** A deterministic synthetic file whose word frequencies follow Zipf's law, as in real text. */
export function madeFile(number: number): IndexedFile {
  const random = independentStream(1, 'file', number)
  const words = Array.from({ length: WORDS_PER_FILE }, () => madeWord(Math.floor(VOCABULARY ** random.float())))
  return {
    id: `node:${number}`,
    name: `${madeWord(number)}.txt`,
    folder: `folder/${number % 100}`,
    type: 'txt',
    sizeBytes: WORDS_PER_FILE * 6,
    modifiedMs: number,
    text: words.join(' '),
  }
}

/** The word with the given frequency rank. Frequent words are short. */
export function madeWord(rank: number): string {
  let word = ''
  for (let left = rank; left > 0; left = Math.floor(left / SYLLABLES.length)) word += SYLLABLES[left % SYLLABLES.length]
  return word
}
