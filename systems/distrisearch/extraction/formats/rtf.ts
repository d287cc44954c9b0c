import { Tokenize } from 'rtf-stream-parser'
import { finished } from 'node:stream/promises'
import { decodeDocument } from '../../../../sim/encoding/text.ts'

const [GROUP_START, GROUP_END] = [0, 1]

interface Token {
  readonly type: number
  readonly word?: string
  readonly param?: number
  readonly data?: Buffer
}

interface Group {
  isHidden: boolean
  font: number
  /** How many characters follow each `\u` for readers without Unicode. */
  fallbackLength: number
}

/** Groups that hold no visible text. `*` marks every group that a reader may ignore. */
const HIDDEN: ReadonlySet<string> = new Set(
  '* fonttbl colortbl stylesheet info pict objdata fldinst sp shprslt'.split(' '),
)
const VISIBLE: ReadonlySet<string> = new Set(['shptxt', 'footnote', 'annotation'])
const CHARACTERS: ReadonlyMap<string, string> = new Map([
  ...'par line row page sect \n \r footnote annotation shptxt'.split(' ').map((word) => [word, '\n'] as const),
  ...'tab cell nestcell emspace enspace bullet ~'.split(' ').map((word) => [word, ' '] as const),
  ...Object.entries({ emdash: '—', endash: '–', lquote: '‘', rquote: '’', ldblquote: '“', rdblquote: '”', _: '-' }),
])
/** Code pages by the `\fcharset` of a font. */
const CODE_PAGES: Readonly<Record<number, number>> = {
  77: 10_000,
  128: 932,
  129: 949,
  134: 936,
  136: 950,
  161: 1253,
  162: 1254,
  163: 1258,
  177: 1255,
  178: 1256,
  186: 1257,
  204: 1251,
  222: 874,
  238: 1250,
}
const LABELS: Readonly<Record<number, string>> = {
  932: 'shift_jis',
  936: 'gbk',
  949: 'euc-kr',
  950: 'big5',
  10_000: 'macintosh',
  65_001: 'utf-8',
}

export async function textOfRtf(bytes: Buffer): Promise<string> {
  const tokens: Token[] = []
  await finished(new Tokenize().on('data', (token: Token) => tokens.push(token)).end(bytes))
  const reader = new RtfReader()
  for (const token of tokens) reader.read(token)
  return reader.flush()
}

class RtfReader {
  private text = ''
  /** Bytes not decoded yet: one character may span several tokens. */
  private pending: Buffer[] = []
  private group: Group = { isHidden: false, font: 0, fallbackLength: 1 }
  private readonly outer: Group[] = []
  private readonly fontCodePages = new Map<number, number | undefined>()
  private codePage = 1252
  private toSkip = 0

  read({ type, word = '', param = 0, data }: Token): void {
    const bytes = /^[\\{}]$/.test(word) ? Buffer.from(word) : data
    if (bytes !== undefined && word !== 'bin') {
      if (!this.group.isHidden) this.pending.push(bytes.subarray(this.toSkip))
      this.toSkip = Math.max(0, this.toSkip - bytes.length)
      return
    }
    this.flush()
    this.toSkip = 0
    if (type === GROUP_START) this.outer.push({ ...this.group })
    else if (type === GROUP_END) this.group = this.outer.pop() ?? this.group
    else this.control(word, param)
  }

  /** Returns all text so far. */
  flush(): string {
    if (this.pending.length === 0) return this.text
    const codePage = this.fontCodePages.get(this.group.font) ?? this.codePage
    const bytes = Buffer.concat(this.pending.splice(0))
    this.text += decodeDocument(bytes, LABELS[codePage] ?? `windows-${codePage}`, 'windows-1252')
    return this.text
  }

  private control(word: string, param: number): void {
    const { group } = this
    if (HIDDEN.has(word) || VISIBLE.has(word)) group.isHidden = HIDDEN.has(word)
    else if (word === 'ansicpg') this.codePage = param
    else if (word === 'mac') this.codePage = 10_000
    else if (word === 'f' || word === 'deff') group.font = param
    else if (word === 'fcharset') this.fontCodePages.set(group.font, CODE_PAGES[param])
    else if (word === 'uc') group.fallbackLength = Math.max(0, param)
    else if (word === 'u') this.toSkip = group.fallbackLength
    if (!group.isHidden) this.text += word === 'u' ? String.fromCharCode(param) : (CHARACTERS.get(word) ?? '')
  }
}
