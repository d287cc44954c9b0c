import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { fullTextIndex, type IndexedFile, type SearchRequest } from '../../../nodes/full-text/full-text-index.ts'

const LIMIT = 1000

function file(id: string, text: string, more: Partial<IndexedFile> = {}): IndexedFile {
  return { id, name: `${id}.txt`, folder: 'home', type: 'txt', sizeBytes: 100, modifiedMs: 1000, text, ...more }
}

function indexOf(...files: readonly IndexedFile[]) {
  const index = fullTextIndex()
  for (const one of files) index.add(one)
  return index
}

/** The ids of all hits, in result order. */
function idsFor(index: ReturnType<typeof fullTextIndex>, words: string, more: Partial<SearchRequest> = {}) {
  return index.search({ words, limit: LIMIT, ...more }).hits.map(({ id }) => id)
}

describe('words', () => {
  const index = indexOf(
    file('plan', 'El año que viene, la Señora Peña abrirá un CAFÉ en Cádiz.'),
    file('menu', 'Our cafe serves coffee, tea and e-mail.'),
    file('code', 'function constructor() { return __proto__.toString }'),
    file('mac', 'Canción'.normalize('NFD')),
  )

  test.each([
    ['café', ['menu', 'plan']],
    ['CAFE', ['menu', 'plan']],
    ['senora pena', ['plan']],
    ['¿año?', ['plan']],
    ['canción', ['mac']],
    ['coffee tea', ['menu']],
    ['coffee cádiz', []],
    ['coff', []],
    ['coff*', ['menu']],
    ['mail e', ['menu']],
    ['e-mail', ['menu']],
    ['mail-e', []],
    ['constructor', ['code']],
    ['toString __proto__', ['code']],
    ['hasOwnProperty', []],
    ['menu.txt', ['menu']],
    ['home', ['code', 'mac', 'menu', 'plan']],
    ['?!', []],
    ['  ', ['code', 'mac', 'menu', 'plan']],
  ])('the query %s finds %j', (words, ids) => {
    expect(idsFor(index, words).sort()).toEqual(ids)
  })

  test.each([
    ['"un café en"', ['plan']],
    ['“un café en”', ['plan']],
    ['"café un"', []],
    ['"serves cof"', []],
    ['"serves cof*"', ['menu']],
    ['"serves cof"*', ['menu']],
    ['"tea and', ['menu']],
    ['"tea and" "coffee"', ['menu']],
  ])('the phrase %s finds %j', (words, ids) => {
    expect(idsFor(index, words)).toEqual(ids)
  })

  test('a match in the name ranks above a match in the text', () => {
    const found = indexOf(file('a', 'a budget'), file('b', 'see the file', { name: 'Budget 2026.pdf' }))
    expect(idsFor(found, 'budget')).toEqual(['b', 'a'])
  })

  test('ties are ordered by id, regardless of insertion order', () => {
    const ids = ['n1:c', 'n1:a', 'n2:b', 'n1:B']
    for (const order of [ids, [...ids].reverse()]) {
      const added = indexOf(...order.map((id) => file(id, 'the same', { name: 'same.txt' })))
      expect(idsFor(added, 'same')).toEqual(['n1:B', 'n1:a', 'n1:c', 'n2:b'])
    }
  })
})

describe('filters', () => {
  const index = indexOf(
    file('a', 'report', { type: 'pdf', sizeBytes: 10, modifiedMs: 1, folder: 'work' }),
    file('b', 'report', { type: 'docx', sizeBytes: 20, modifiedMs: 2, folder: 'work/2026' }),
    file('c', 'report', { type: 'pdf', sizeBytes: 30, modifiedMs: 3, folder: 'workshop' }),
  )

  test.each<[Partial<SearchRequest>, readonly string[]]>([
    [{ types: ['pdf'] }, ['a', 'c']],
    [{ types: ['pdf', 'docx'] }, ['a', 'b', 'c']],
    [{ types: [] }, []],
    [{ minimumBytes: 20 }, ['b', 'c']],
    [{ maximumBytes: 20 }, ['a', 'b']],
    [{ modifiedFromMs: 2, modifiedUntilMs: 2 }, ['b']],
    [{ folder: 'work' }, ['a', 'b']],
    [{ folder: 'work/2026' }, ['b']],
    [{ folder: '' }, ['a', 'b', 'c']],
  ])('%j selects %j', (filter, ids) => {
    expect(idsFor(index, 'report', filter)).toEqual(ids)
    expect(idsFor(index, '', filter)).toEqual(ids)
  })

  test('the limit truncates the hits but not the total', () => {
    expect(index.search({ words: 'report', limit: 2 })).toMatchObject({ hits: [{ id: 'a' }, { id: 'b' }], total: 3 })
    expect(index.search({ words: 'report', limit: -1 })).toMatchObject({ hits: [], total: 3 })
  })
})

describe('changes', () => {
  test('adding a file again replaces its indexed words', () => {
    const index = indexOf(file('a', 'old words'), file('a', 'new words'))
    expect([index.size, idsFor(index, 'old'), idsFor(index, 'new')]).toEqual([1, [], ['a']])
  })

  test('removing a file drops it, and removing an unknown file does nothing', () => {
    const index = indexOf(file('a', 'words'), file('b', 'words'))
    index.remove('a')
    index.remove('ghost')
    expect([index.size, idsFor(index, 'words')]).toEqual([1, ['b']])
  })

  test('the index is cached per map, and a rebuilt index gives the same scores', () => {
    const files = new Map<string, IndexedFile>()
    const index = fullTextIndex(files)
    for (const id of ['c', 'a', 'b', 'd'])
      index.add(file(id, `${id} and more ${'words '.repeat((id.charCodeAt(0) % 7) + 1)}`))
    index.remove('a')
    const request = { words: 'words', limit: LIMIT }
    expect(fullTextIndex(files)).toBe(index)
    expect(fullTextIndex(new Map(files)).search(request)).toEqual(index.search(request))
    expect(index.search(request).total).toBe(3)
  })
})

/** A few short words, some equal after folding, so that queries often match. */
const word = fc.constantFrom('a', 'A', 'á', 'ab', 'Ab', 'ñu', 'nu', 'abc', 'e\u0301a', 'ea', 'constructor')
const sign = fc.constantFrom(' ', ', ', '\n', '-', ' ¿', '…', '🎉', ' \u0301')
const text = fc.array(fc.tuple(word, sign), { maxLength: 12 }).map((parts) => parts.flat().join(''))
const files = fc
  .uniqueArray(fc.record({ id: fc.stringMatching(/^[a-z]{1,3}$/), text }), { selector: ({ id }) => id, maxLength: 12 })
  .map((all) => all.map((one) => file(one.id, one.text, { name: '', folder: '' })))
const phrase = fc.record({ words: fc.array(word, { minLength: 1, maxLength: 3 }), isPrefix: fc.boolean() })

function plainWords(written: string): readonly string[] {
  const plain = written.normalize('NFD').replaceAll(/\p{M}/gu, '').toLowerCase()
  return plain.match(/[a-z]+/g) ?? []
}

/** A naive reference search that tries the phrase at every position. */
function naivelyFinds(written: string, { words, isPrefix }: { words: readonly string[]; isPrefix: boolean }): boolean {
  const [there, wanted] = [plainWords(written), words.flatMap(plainWords)]
  return there.some((_, from) =>
    wanted.every((one, place) => {
      const found = there[from + place]
      return isPrefix && place === wanted.length - 1 ? found?.startsWith(one) === true : found === one
    }),
  )
}

describe('for arbitrary files and queries', () => {
  test('the results match a naive search, even after changes', async () => {
    await fc.assert(
      fc.property(files, files, fc.array(phrase, { minLength: 1, maxLength: 3 }), (first, later, phrases) => {
        const index = indexOf(...first, ...later)
        for (const { id } of first.slice(0, 3)) index.remove(id)
        const left = new Map([...first, ...later].map((one) => [one.id, one]))
        for (const { id } of first.slice(0, 3)) left.delete(id)
        const typed = phrases.map(({ words, isPrefix }) => `"${words.join(' ')}"${isPrefix ? '*' : ''}`).join(' ')
        const expected = [...left.values()].filter((one) => phrases.every((wanted) => naivelyFinds(one.text, wanted)))
        expect(idsFor(index, typed).sort()).toEqual(expected.map(({ id }) => id).sort())
      }),
      { seed: 1, numRuns: 500 },
    )
  })

  test('every highlight covers a query word', async () => {
    await fc.assert(
      fc.property(files, word, (all, wanted) => {
        for (const { snippet, marked } of indexOf(...all).search({ words: wanted, limit: LIMIT }).hits) {
          expect(marked.length).toBeGreaterThan(0)
          for (const [from, to] of marked) expect(plainWords(snippet.slice(from, to))).toEqual(plainWords(wanted))
        }
      }),
      { seed: 2, numRuns: 300 },
    )
  })

  test('no query throws or is treated as a regular expression', async () => {
    const index = indexOf(file('a', 'a (b|c)* [d] \\w $1 \ud83d'), file('b', 'b'))
    const typed = fc.oneof(fc.string({ unit: 'binary', maxLength: 40 }), fc.stringMatching(/^["*()[\]\\|+?.^$ abw-]*$/))
    await fc.assert(
      fc.property(typed, (words) => {
        const { hits, total } = index.search({ words, limit: LIMIT })
        expect(hits).toHaveLength(total)
      }),
      { seed: 3, numRuns: 1000 },
    )
    expect(idsFor(index, '.*')).toEqual([])
    expect(idsFor(index, '(b|c)*')).toEqual(['a'])
  })

  test('only the first 32 words of a very long query are used', () => {
    const book = Array.from({ length: 100_000 }, (_, place) => `word${place}`)
    const index = indexOf(file('whole', book.join(' ')), file('part', book.slice(0, 31).join(' ')))
    const typed = `"${book.join(' ')}"`
    expect(index.search({ words: typed, limit: 9 })).toMatchObject({ hits: [{ id: 'whole' }], ignoredWords: 99_968 })
    const longWords = Array.from({ length: 32 }, () => 'a'.repeat(100)).join(' ')
    expect(idsFor(indexOf(file('long', longWords)), `"${longWords}"`)).toEqual(['long'])
  })
})

describe('scripts and spellings', () => {
  test.each([
    ['请在周五之前签署合同并寄回', '合同'],
    ['请签署合\n同并寄回', '签署合同'],
    ['明日の会議はLinuxについてです', 'linux'],
    ['明日の会議はLinuxについてです', '会議はlinuxに'],
    [`a ${'请在周五'.repeat(90)}合同 ${'之前'.repeat(200)}`, '合同'],
    ['สัญญาเช่าบ้าน', 'เช่า'],
    ['보고서를'.normalize('NFD'), '보고서'],
    ['ガイド'.normalize('NFD'), 'ｶﾞｲﾄﾞ'],
    ['die Straße', '"DIE STRASSE"'],
    ['Strasse', 'straße'],
    ['cœur', 'coeur'],
    ['Łódź', 'lodz'],
    ['ﬁnancial', 'financial'],
    ['ＡＢＣ１２３', 'abc123'],
    ['كِتَابٌ جديد', '"كتاب جديد"'],
    ['a fault\u00adtolerant ring', 'fault-tolerant'],
    ['a fault\u00adtolerant ring', '"tolerant ring"'],
    ['a remark\u00adable bird', '"remarkable bird"'],
  ])('a query matches and highlights non-ASCII text or a variant spelling (case %#)', (written, words) => {
    const { hits } = indexOf(file('a', written)).search({ words, limit: 1 })
    expect(hits.map(({ marked }) => marked.length)).toEqual([1])
  })

  test('Chinese text matches exactly where it contains the query', async () => {
    const written = fc.string({ unit: fc.constantFrom(...'合同会。x'), maxLength: 12 })
    const query = fc.string({ unit: fc.constantFrom(...'合同会'), minLength: 1, maxLength: 4 })
    await fc.assert(
      fc.property(written, query, (one, words) => {
        expect(idsFor(indexOf(file('a', one)), words)).toEqual(one.includes(words) ? ['a'] : [])
      }),
      { seed: 4, numRuns: 300 },
    )
  })
})
