import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { deflateRawSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { extractText } from '../../../../systems/distrisearch/extraction/extract-text.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'
import { zipOf } from '../../support/documents.ts'

async function extract(name: string, contents: string | Uint8Array, folder = temporaryFolder()) {
  writeFileSync(join(folder, name), contents)
  const { text, problem } = await extractText(join(folder, name))
  // A soft hyphen marks a place where the index has both the joined word and its halves.
  return { text: text.replaceAll(/\s+/g, ' ').replaceAll('\u00ad', '~').trim(), problem }
}

const latin1 = (text: string) => Buffer.from(text, 'latin1')
const event = (...lines: string[]) =>
  ['BEGIN:VCALENDAR', 'VERSION:2.0', 'BEGIN:VEVENT', ...lines, 'END:VEVENT', 'END:VCALENDAR', ''].join('\r\n')
const card = (version: string, ...lines: string[]) =>
  ['BEGIN:VCARD', `VERSION:${version}`, ...lines, 'END:VCARD', ''].join('\r\n')
const WORD_XML = 'xmlns:w="http://schemas.microsoft.com/office/word/2003/wordml"'

const NOTEBOOK = {
  cells: [
    { cell_type: 'markdown', source: ['# Año\n', 'A **sea**[bird](http://example.org)'] },
    {
      cell_type: 'code',
      source: 'print(a<b)',
      outputs: [
        { output_type: 'stream', text: ['one\n', 'two'] },
        { data: { 'text/html': ['<td>gull</td>'], 'text/plain': '<Table>', 'image/png': 'iVBORw0KGgo' } },
        { evalue: 'wrong', traceback: ['\u001b[0;31mValueError\u001b[0m: wrong'] },
      ],
    },
  ],
  metadata: { kernelspec: { name: 'python3' } },
}

// oxfmt-ignore
const CASES: [title: string, name: string, contents: string | Uint8Array, text: string][] = [
  ['escapes in JSON', 'a.json', '{"city": "C\\u00f3rdoba", "note": "Ciudades:\\nMendoza", "n": [1, true]}', 'city: Córdoba note: Ciudades: Mendoza n: 1 true'],
  ['JSON Lines', 'a.jsonl', '{"a":"uno"}\n{"a":"d\\u00f3s"}\n', 'a: uno a: dós'],
  ['JSON under another name', 'a.har', '[{"a":"d\\u00f3s"}]', 'a: dós'],
  ['invalid JSON', 'a.json', '{ // seabirds\n name: "C:\\users", "cut": "petr', '// seabirds name: "C:\\users" cut: "petr'],
  ['HTML and JSON in JSON', 'a.json', JSON.stringify(['<p>Caf&eacute; <b>l</b>atte</p>', '{"a":"x\\ny"}']), 'Café latte a: x y'],
  ['angle brackets that are not tags', 'a.json', '["<i>Ada</i> <ada@example.org> List<Bird> <script> end"]', 'Ada <ada@example.org> List<Bird> <script> end'],
  ['a notebook', 'a.ipynb', JSON.stringify(NOTEBOOK), 'Año A seabird print(a<b) one two gull ValueError: wrong'],
  ['a notebook of version 3', 'a.ipynb', '{"worksheets":[{"cells":[{"cell_type":"code","input":["a\\n","b"]}]}]}', 'a b'],
  ['a notebook that is cut off', 'a.ipynb', '{"cells": [{"source": ["a\\nb"', 'cells: source: a b'],
  ['references in XML', 'a.xml', '<city>Neuqu&#233;n &amp; M&eacute;rida <![CDATA[a < b]]></city>', 'Neuquén & Mérida a < b'],
  ['declared entities', 'a.xml', '<!DOCTYPE a [<!ENTITY o "&#243;"><!ENTITY c "C&o;rdoba">]><a>&c;</a>', 'Córdoba'],
  ['fields, attributes and comments', 'a.xml', '<r xmlns="urn:r" name="R&#237;o"><!--old--><x>sea</x><y>bird</y></r>', 'sea bird Río old'],
  ['tags in a sentence', 'a.xml', '<p>A <hi>pe</hi>trel<note>bird</note> flies<lb/>far</p>', 'A petrel~bird flies far'],
  ['XML of Word', 'a.xml', `<w:wordDocument ${WORD_XML}><w:p><w:r><w:t>Tucu</w:t></w:r><w:r><w:t>mán</w:t></w:r></w:p></w:wordDocument>`, 'Tucumán'],
  ['a note in XML of Word', 'a.xml', `<w:wordDocument ${WORD_XML}><w:p><w:t>sea</w:t><w:footnote><w:p><w:t>bird</w:t></w:p></w:footnote></w:p></w:wordDocument>`, 'sea bird'],
  ['a diagram with a compressed page', 'a.drawio', `<mxfile><diagram name="One">${deflateRawSync(encodeURIComponent('<mxCell value="año&lt;br&gt;dos"/>')).toString('base64')}</diagram><diagram name="Two"><object label="tres" style="a=1"/></diagram></mxfile>`, 'One año dos Two tres'],
  ['tags and comments that never end', 'a.json', '["<b>if</b> n <p then <!-- stop"]', 'if n <p then <!-- stop'],
  ['flat OpenDocument', 'a.fodt', '<?xml version="1.0"?><o:document xmlns:o="urn:oasis:names:tc:opendocument:xmlns:office:1.0"><t:p>a<t:s/>b<t:span>ird</t:span></t:p></o:document>', 'a bird'],
  ['SVG', 'a.svg', '<svg><style>a{}</style><path d="M0 0"/><text><tspan y="1">sea</tspan><tspan y="2">bird</tspan></text></svg>', 'sea bird'],
  ['RSS', 'feed', '<rss version="2.0"><title>It&amp;#8217;s</title><description>&lt;p&gt;Caf&amp;eacute;&lt;img src="a.png"&gt;</description><c><![CDATA[<b>n</b>ews]]></c></rss>', 'It’s Café news 2.0'],
  ['Atom', 'a.atom', '<feed><content><div><p>one</p><p>t<em>w</em>o</p></div></content></feed>', 'one two'],
  ['XML in a declared encoding', 'a.xml', latin1('<?xml version="1.0" encoding="windows-1251"?><a>\xe4\xe0</a>'), 'да'],
  ['folds and escapes in a calendar', 'a.ics', event('UID:7', 'DESCRIPTION:presu\r\n puesto\\, ya', 'LOCATION:Calle 9\\nRosario'), 'presupuesto, ya Calle 9 Rosario'],
  ['an event without a calendar', 'a.txt', 'BEGIN:VEVENT\nSUMMARY:a\\nb\nEND:VEVENT\n', 'a b'],
  ['a fold inside a character', 'a.ics', latin1(event('SUMMARY:Mu\xc3\r\n \xb1oz')), 'Muñoz'],
  ['people, times and HTML', 'a.ics', event('ATTENDEE;CN="Paz, Ana":mailto:a@example.org', 'DTSTART:20260501T100000Z', 'X-ALT-DESC:<p>Caf&eacute\\;</p>'), 'Paz, Ana a@example.org 2026-05-01 10:00:00 Café'],
  ['invalid lines', 'a.ics', event('DESCRIPTION:first', 'second line', 'Bring: food', 'RRULE:FREQ=SOMETIMES'), 'first second line Bring: food RRULE:FREQ=SOMETIMES'],
  ['quoted-printable', 'a.vcf', card('2.1', 'FN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:=4D=75=C3=\r\n=B1=6F=7A', 'NOTE;QUOTED-PRINTABLE:a=0D=0Ab', 'TEL;HOME;VOICE:555'), 'Muñoz a b 555'],
  ['a character set for each property', 'a.vcf', latin1(card('2.1', 'N;CHARSET=windows-1251:\xe4\xe0;;', 'ORG;CHARSET=SHIFT_JIS:\x95\x5c', 'FN:Mu\xc3\xb1oz')), 'да 表 Muñoz'],
  ['a fold in vCard 2.1', 'a.vcf', card('2.1', 'NOTE:sea\r\n bird'), 'sea~bird'],
  ['an address and a photo', 'a.vcf', card('3.0', 'item1.ADR;TYPE=HOME:;;Calle 9;Salta', 'PHOTO;ENCODING=b:AAAA\r\n BBBB') + card('4.0', 'PHOTO:data:image/png;base64,AAAA', 'FN:Ana'), 'Calle 9 Salta Ana'],
  ['escapes and labels of Apple', 'a.vcf', card('3.0', 'item1.URL:http\\://example.org', 'item1.X-ABLabel:_$!<HomePage>!$_'), 'http://example.org HomePage'],
  ['genetic variants', 'a.vcf', '##fileformat=VCFv4.2', '##fileformat=VCFv4.2'],
  ['Visio', 'a.vsdx', zipOf({ 'visio/pages/pages.xml': '<Page Name="Plan"/>', 'visio/pages/page1.xml': '<Text>sea<cp/>bird</Text><Text>gull</Text>' }), 'seabird gull Plan'],
  ['XPS', 'a.xps', zipOf({ 'Pages/1.fpage': '<Glyphs OriginY="1" UnicodeString="sea"/><Glyphs OriginY="1" UnicodeString="bird"/><Glyphs OriginY="2" UnicodeString="gull"/>' }), 'sea~bird gull'],
]

test.each(CASES)('extracts the visible text: %s', async (_, name, contents, text) => {
  expect(await extract(name, contents)).toEqual({ text })
})

describe.each([
  ['a.json', '["año €"]'],
  ['a.ipynb', '{"cells":[{"cell_type":"code","source":"año €"}]}'],
  ['a.xml', '<?xml version="1.0"?><a>año €</a>'],
  ['a.ics', event('SUMMARY:añ\r\n o €')],
  ['a.vcf', card('3.0', 'FN:año €')],
])('%s has the same text', (name, source) => {
  test.each([
    ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${source}`)],
    ['UTF-16', Buffer.from(`\ufeff${source}`, 'utf16le')],
    ['big-endian UTF-16', Buffer.from(`\ufeff${source}`, 'utf16le').swap16()],
  ])('in %s', async (_, bytes) => {
    expect(await extract(name, bytes)).toEqual({ text: 'año €' })
  })

  test('in Windows-1252, or says that its encoding is unclear', async () => {
    const { text, problem } = await extract(name, latin1(source.replace('€', '\x80')))
    expect(problem ?? text).toMatch(/^(encoding|año €)$/)
  })
})

test.each(['a.xlsb', 'a.pages', 'a.numbers', 'a.key'])(
  '%s is an unsupported document, not an archive',
  async (name) => {
    expect(await extract(name, zipOf({ 'part.bin': 'a' }))).toEqual({ text: '', problem: 'unsupported' })
  },
)

test('entities that expand without bounds are refused', async () => {
  const levels = Array.from({ length: 12 }, (_, level) => `<!ENTITY e${level + 1} "${`&e${level};`.repeat(10)}">`)
  const xml = `<!DOCTYPE a [<!ENTITY e0 "ha">${levels.join('')}]><a>&e12;</a>`
  expect(await extract('a.xml', xml)).toEqual({ text: '', problem: 'too-large' })
})

test('text after large pictures is found in a notebook, and reported as missing in XML', async () => {
  const picture = 'A'.repeat(9 << 20)
  const cells = [
    { cell_type: 'code', outputs: [{ data: { 'image/png': picture } }] },
    { cell_type: 'raw', source: 'petrel' },
  ]
  expect(await extract('a.ipynb', JSON.stringify({ cells }))).toEqual({ text: 'petrel' })
  const xml = `<a><b>gull</b><binary>${picture}</binary><b>petrel</b></a>`
  expect(await extract('a.xml', xml)).toEqual({ text: 'gull', problem: 'truncated' })
})

test.each([
  ['a.json', '["start",', ['{', '}', '"', '\\', '\\u12', ':', '/*', '<p>', '&#', '\n', 'é']],
  ['a.xml', '<a>start ', ['<b>', '</b>', '</a>', '<', '>', '"', '<![CDATA[', ']]>', '<!--', '&', '<?', '<c/>', 'é']],
  [
    'a.vcf',
    'BEGIN:VCARD\nFN:start\n\n',
    ['\n', '\n ', ':', ';', '=', '"', 'N', 'BDAY', ';QUOTED-PRINTABLE', ';CHARSET=x', '\\'],
  ],
])('malformed %s does not lose the text before it', async (name, start, tokens) => {
  const folder = temporaryFolder()
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...tokens), { maxLength: 20 }), async (rest) => {
      expect((await extract(name, start + rest.join(''), folder)).text).toMatch(/^start/)
    }),
    { seed: 1, numRuns: 200 },
  )
})
