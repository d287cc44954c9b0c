import { mkdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { strToU8, zipSync } from 'fflate'
import { describe, expect, test } from 'vitest'
import * as fc from 'fast-check'
import { extractText } from '../../../../systems/distrisearch/extraction/extract-text.ts'
import { MAX_TEXT_BYTES, problemMessage } from '../../../../systems/distrisearch/extraction/extracted-text.ts'
import { ROOT } from '../../../support/compiler.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'
import { zipOf, zipOfSpaces, pdfOf } from '../../support/documents.ts'

const FILES = join(ROOT, 'test/systems/distrisearch/extraction/files')

async function textOf(name: string, contents: string | Uint8Array) {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, contents)
  const extracted = await extractText(path)
  return { text: extracted.text, problem: problemMessage(extracted) }
}

function wordDocument(body: string, others: Readonly<Record<string, string>> = {}): Uint8Array {
  const document = `<?xml version="1.0"?><w:document xmlns:w="urn:w"><w:body>${body}</w:body></w:document>`
  const parts = Object.entries({ 'word/document.xml': document, ...others })
  return zipSync(Object.fromEntries(parts.map(([name, xml]) => [name, strToU8(xml)])))
}

describe('text', () => {
  test.each([
    ['UTF-8', Buffer.from('año café €')],
    ['UTF-8 with a byte-order mark', Buffer.from('\ufeffaño café €')],
    ['UTF-16', Buffer.from('\ufeffaño café €', 'utf16le')],
    ['big-endian UTF-16', Buffer.from('\ufeffaño café €', 'utf16le').swap16()],
  ])('is the same in %s', async (_, bytes) => {
    expect(await textOf('menu.txt', bytes)).toEqual({ text: 'año café €' })
  })

  test('that is too short to tell its encoding is kept, and the guess is reported', async () => {
    const { text, problem } = await textOf('menu.txt', Buffer.from('año café \x80', 'latin1'))
    expect(text).toBe('año café €')
    expect(problem).toMatch(/Save the file as UTF-8.*read as windows-1252/)
  })

  test('in UTF-8 with a few other bytes is kept, and reported', async () => {
    const bytes = Buffer.concat([Buffer.from('año\n'.repeat(20)), Buffer.from('caña x', 'latin1')])
    const { text, problem } = await textOf('app.log', bytes)
    expect(text).toMatch(/^(año\n){20}ca.a x$/)
    expect(problem).toMatch(/read as UTF-8/)
  })

  test('in UTF-16 without a byte order mark is reported', async () => {
    expect(await textOf('menu.txt', Buffer.from('año', 'utf16le'))).toMatchObject({
      problem: expect.stringMatching(/UTF-16/),
    })
  })

  test('of source code is left as it is', async () => {
    expect(await textOf('a.ts', 'if (a < b) return "%PDF-"')).toEqual({ text: 'if (a < b) return "%PDF-"' })
  })

  test('over the size limit is truncated with a warning', async () => {
    const { text, problem } = await textOf('long.log', 'línea\n'.repeat(1 << 20))
    expect(Buffer.byteLength(JSON.stringify(text)) / MAX_TEXT_BYTES).toBeCloseTo(1)
    expect(problem).toMatch(/Only the beginning/)
  })
})

describe('HTML and Markdown', () => {
  test('yield only the visible text', async () => {
    const html = `<title>Menú</title><style>p { color: red }</style><script>let a</script>
      <p>Caf&eacute; con l<b>ech</b>e &lt;grande&gt;<br>hoy<img alt="una taza">`
    expect(await textOf('menu.HTML', html)).toEqual({ text: 'Menú\nCafé con leche <grande>\nhoy\nuna taza' })
    const markdown = '# Menú\n\nSee [the **red** page](http://example.org/secret) now.\n\n- uno\n- `dos`\n'
    expect(await textOf('menu.md', markdown)).toEqual({ text: 'Menú\nSee the red page now.\nuno\ndos' })
  })
})

describe('Word documents', () => {
  test('yield their body text followed by footnotes', async () => {
    const { text, problem } = await extractText(join(FILES, 'notes.docx'))
    expect(text.replaceAll(/\n+/g, '\n')).toBe(
      'Informe\nAño nuevo\nThe red mat, see the page now. code() and a note.\nuno\ndos\n La nota al pie.\n',
    )
    expect(problem).toBeUndefined()
  })

  test('join split words and omit deleted and fallback text', async () => {
    const body = `<w:p><w:r><w:t>in</w:t></w:r><w:r><w:t>forme</w:t><w:tab/><w:t>&lt;1&gt;</w:t></w:r>
      <w:del><w:r><w:delText>old</w:delText></w:r></w:del></w:p>
      <mc:AlternateContent><mc:Choice><w:t>box</w:t></mc:Choice><mc:Fallback><w:t>box</w:t></mc:Fallback></mc:AlternateContent>`
    expect(await textOf('a.docx', wordDocument(body))).toEqual({ text: 'informe\t<1>\nbox' })
  })
})

describe('PDF', () => {
  test('yields the text of all pages and rejoins hyphenated words', async () => {
    expect(await extractText(join(FILES, 'pages.pdf'))).toEqual({
      text: 'El año que viene la infor\u00admación estará lista.\nSecond page\n',
    })
  })
})

describe('reports the cause when', () => {
  const pdf = readFileSync(join(FILES, 'pages.pdf'))
  const docx = readFileSync(join(FILES, 'notes.docx'))
  const encrypted = Buffer.concat([Buffer.from('d0cf11e0a1b11ae1', 'hex'), Buffer.from('EncryptedPackage', 'utf16le')])

  test.each<[string, string, Uint8Array, RegExp]>([
    ['a PDF is truncated', 'a.pdf', pdf.subarray(0, 300), /damaged/],
    ['a PDF has a password', 'a.pdf', readFileSync(join(FILES, 'locked.pdf')), /password/],
    ['a Word document is truncated', 'a.docx', docx.subarray(0, 5000), /damaged/],
    ['a Word document has a password', 'a.docx', encrypted, /password/],
    ['a Word document has no body', 'a.docx', zipSync({ a: strToU8('a') }), /no body/],
    ['a Word document has the legacy binary format', 'a.doc', encrypted.subarray(0, 8), /DOCX, XLSX, PPTX/],
    ['a small file unpacks to a huge one', 'a.docx', zipOfSpaces('word/document.xml', 65 << 20), /larger than 64 MiB/],
    ['a file is an archive', 'a.zip', docx, /archive/],
    ['a file is a picture', 'a.png', Buffer.from('89504e470d0a1a0a0000000d', 'hex'), /no text/],
  ])('%s', async (_, name, contents, cause) => {
    expect(await textOf(name, contents)).toEqual({ text: '', problem: expect.stringMatching(cause) })
  })

  test('the path is missing, a folder or an oversized document', async () => {
    const folder = temporaryFolder({ 'huge.pdf': '%PDF-1.4' })
    truncateSync(join(folder, 'huge.pdf'), 2 ** 32)
    mkdirSync(join(folder, 'folder.txt'))
    symlinkSync('nowhere', join(folder, 'link.txt'))
    const names = ['huge.pdf', 'folder.txt', 'link.txt', 'gone.txt']
    const problems = await Promise.all(names.map(async (name) => (await extractText(join(folder, name))).problem))
    expect(problems).toEqual(['too-large', 'unreadable', 'unreadable', 'unreadable'])
  })
})

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')
const JAPANESE_FONT =
  '/Subtype/Type0/BaseFont/A/Encoding/90ms-RKSJ-H/DescendantFonts[<</Subtype/CIDFontType0/BaseFont/A/CIDSystemInfo<</Registry(Adobe)/Ordering(Japan1)/Supplement 2>>/FontDescriptor<</FontName/A/Flags 4>>>>]'
const EMAIL = [
  'Subject: =?iso-8859-1?Q?A=F1o?=',
  'Content-Type: multipart/mixed; boundary=b',
  '',
  '--b',
  'Content-Type: text/plain; charset=utf-8',
  'Content-Transfer-Encoding: quoted-printable',
  '',
  'reuni=C3=B3n',
  '--b',
  'Content-Type: application/rtf; name=a.rtf',
  'Content-Transfer-Encoding: base64',
  '',
  btoa('{\\rtf1 invoice}'),
  '--b--',
].join('\r\n')

test.each<[string, string | Uint8Array, string]>([
  [
    'a.xlsx',
    zipOf({
      'xl/workbook.xml': '<sheet name="Budget"/>',
      'xl/sharedStrings.xml': '<si><t>unused</t></si><si><r><t>sea</t></r><r><t>bird</t></r><rPh><t>x</t></rPh></si>',
      'xl/worksheets/sheet1.xml':
        '<row><c t="s"><v>1</v></c><c><f>A1</f><v>42</v></c><c t="inlineStr"><is><t>gull</t></is></c></row>',
    }),
    'seabird 42 gull Budget',
  ],
  [
    'a.pptx',
    zipOf({
      'ppt/slides/slide10.xml': '<a:t>ten</a:t>',
      'ppt/slides/slide2.xml': '<a:t>two</a:t>',
      'ppt/notesSlides/notesSlide1.xml': '<a:t>note</a:t>',
      'ppt/charts/chart1.xml':
        '<c:strCache><c:pt><c:v>Turnover</c:v></c:pt></c:strCache><c:numCache><c:pt><c:v>7</c:v></c:pt></c:numCache>',
    }),
    'two ten Turnover note',
  ],
  [
    'a.odt',
    zipOf({ 'content.xml': '<text:h>Plan</text:h><text:p>a<text:s/>b<text:span>ird</text:span></text:p>' }),
    'Plan a bird',
  ],
  ['a.epub', zipOf({ 'OPS/1.xhtml': '<title/><script/><p>chapter</p>' }), 'chapter'],
  ['a.eml', EMAIL, 'Año reunión a.rtf invoice'],
  ['a.mbox', 'From a\nSubject: one\n\nfirst\n\nFrom b\nSubject: two\n\nsecond\n', 'one first two second'],
  [
    'a.rtf',
    "{\\rtf1\\ansi{\\fonttbl{\\f0 Arial;}{\\f1\\fcharset128 M;}}{\\*\\generator x}reuni\\'f3n \\'80\\par{\\f1\\'83K} \\u1076?\\u1072\\'3f \\{a\\}\\\nb}",
    'reunión € ガ да {a} b',
  ],
  ['ja.pdf', pdfOf('<89ef8b63> Tj', JAPANESE_FONT), '会議'],
  ['capitals.pdf', pdfOf("(CONDI-) Tj (TIONS) '"), 'CONDI\u00adTIONS'],
  ['ru.html', latin1('<meta charset=windows-1251><p>\xe4\xe0'), 'да'],
  ['shift-jis.txt', Buffer.from('96be93fa82cc89ef8b6382c582b7'.repeat(4), 'hex'), '明日の会議です'.repeat(4)],
  [
    'es.txt',
    latin1('La reunión de mañana será en el salón. '.repeat(9)),
    'La reunión de mañana será en el salón. '.repeat(9).trim(),
  ],
])('extracts the text of %s', async (name, contents, expected) => {
  const { text, problem } = await textOf(name, contents)
  expect([text.replaceAll(/\s+/g, ' ').trim(), problem]).toEqual([expected, undefined])
})

test('malformed RTF does not lose the text before it', async () => {
  const token = fc.constantFrom(
    '{',
    '}',
    '\\*',
    "\\'e9",
    '\\u-1 ',
    '\\uc-3 ',
    '\\f9 ',
    '\\ansicpg7 ',
    '\\bin2 ',
    '\\fcharset128 ',
    'ab',
  )
  await fc.assert(
    fc.property(fc.array(token, { maxLength: 20 }), async (tokens) => {
      expect((await textOf('a.rtf', `{\\rtf1 start${tokens.join('')}`)).text).toMatch(/^start/)
    }),
    { seed: 1, numRuns: 60 },
  )
})

test('a Shift_JIS table that is too short to be detected is reported', async () => {
  const table =
    '8fa495692c909497ca2c91718cc90d0a8994954d2c3132302c89a1956c0d0a92e88b4b2c34352c905f8ccb0d0a9595939b2c3330302c8e4496790d0a'
  expect((await textOf('stock.csv', Buffer.from(table, 'hex'))).problem).toMatch(/Save the file as UTF-8/)
})
