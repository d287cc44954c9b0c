import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { PLAIN_LETTERS } from '../../../nodes/full-text/letters.ts'
import { forEachTerm, wordsOf } from '../../../nodes/full-text/words.ts'
import { composed } from '../../../nodes/full-text/compose.ts'

test('splits Latin, Cyrillic, Greek, Hebrew and CJK text at punctuation and white space', () => {
  expect(wordsOf('«¿Qué tal?», dijo Íñigo: 3,5 km — ¡adiós!')).toEqual('que tal dijo inigo 3 5 km adios'.split(' '))
  expect(wordsOf('Ёлка, ΆΛΦΑ; שלום، 東京。 snake_case naïve')).toEqual(
    'елка αλφα שלום 東京 snake case naive'.split(' '),
  )
  expect(wordsOf('co\u00adoperate 🐧 \u0301')).toEqual(['cooperate'])
})

test('splits words the same way across chunk boundaries', () => {
  for (const length of [8190, 8191, 8192, 8193, 16_384]) {
    expect(wordsOf(`${'é'.repeat(length)} Último\u0301`)).toEqual(['e'.repeat(64), 'ultimo'])
  }
})

test('letter folding matches Unicode decomposition and lowercasing', () => {
  // Extra folds beyond Unicode decomposition, such as the final sigma and the Turkish dotless i.
  const alike: Readonly<Record<string, string>> = {
    ς: 'σ',
    ı: 'i',
    đ: 'd',
    ħ: 'h',
    ł: 'l',
    ø: 'o',
    ŧ: 't',
    '\u0671': '\u0627',
  }
  const wrong = [...PLAIN_LETTERS].filter(([letter, plain]) => {
    const folded = letter.normalize('NFKD').toLowerCase().replaceAll(/\p{M}/gu, '')
    return (alike[folded] ?? folded) !== plain
  })
  expect(wrong).toEqual([])
})

test('ligatures, width variants, kana and Hangul are composed as by NFKC', () => {
  const ranges = [
    [0x3041, 0x3096],
    [0x30a1, 0x30f6],
    [0xac00, 0xd7a3],
    [0xfb00, 0xfb06],
    [0xff21, 0xff3a],
    [0xff66, 0xff9f],
  ] as const
  for (const [first, last] of ranges) {
    const text = Array.from({ length: last - first + 1 }, (_, index) => String.fromCharCode(first + index)).join('')
    expect(composed(text.normalize('NFD'))).toBe(text.normalize('NFKC'))
  }
})

test('the index counts the same words that a query is split into', async () => {
  const text = fc.string({
    unit: fc.constantFrom('Aa', 'BB', 'aa', 'É', 'ß', 'я', '\u0301', ' ', ' ', '-'),
    maxLength: 200,
    size: 'max',
  })
  await fc.assert(
    fc.property(text, (written) => {
      const terms: string[] = []
      forEachTerm(written, (term, count) => terms.push(...Array<string>(count).fill(term)))
      expect(terms.sort()).toEqual(wordsOf(written).sort())
    }),
  )
})
