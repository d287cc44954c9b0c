import { Parser } from 'htmlparser2'
import { marked } from 'marked'

const NOT_SHOWN = new Set(['script', 'style', 'template', 'noscript', 'svg', 'math'])
/** Elements that do not break the text. All others start a new line. */
const INLINE = new Set(
  'a abbr acronym b bdi bdo big cite code del dfn em font i ins kbd label mark q s samp small span strike strong sub sup tt u var wbr'.split(
    ' ',
  ),
)

/** Elements that are valid without an end tag. */
const OFTEN_UNCLOSED = new Set(['br', 'hr', 'li', 'p', 'wbr'])
/** A `<`, with the name of its element and the start of its first attribute if it has them. */
const TAG_START = /<(?:!(?=--|doctype)|\/?([a-z][\w:-]*)(?:(\s+[\w:-]+=["'])|(?=>|[\s/][^<>]*>)))?/gi

/** Extracts the visible text, the title and the alt text of images. */
export function textOfHtml(html: string): string {
  const parts: string[] = []
  let hidden = 0
  const parser = new Parser(
    {
      onopentag(name, { alt }) {
        if (NOT_SHOWN.has(name)) hidden++
        if (!INLINE.has(name)) parts.push('\n')
        if (alt !== undefined && hidden === 0) parts.push(alt, '\n')
      },
      ontext(text) {
        if (hidden === 0) parts.push(text)
      },
      onclosetag(name) {
        if (NOT_SHOWN.has(name)) hidden--
        if (!INLINE.has(name)) parts.push('\n')
      },
    },
    // XHTML, as in EPUB, may write <script/> and <title/>.
    { recognizeSelfClosing: true },
  )
  parser.end(html)
  return withoutEmptyLines(parts.join(''))
}

/** Extracts the text without markup or link targets. */
export function textOfMarkdown(markdown: string): string {
  return textOfHtml(marked.parse(markdown, { async: false }))
}

/**
 * The text of a field that may hold HTML, as those of feeds, events and API responses do. Angle brackets that are not
 * clearly tags stay, as in `List<Bird>` and `Ada <ada@example.org>`.
 */
export function textOfValue(value: string): string {
  if (/^data:[\w/+.-]*;base64\\?,/.test(value)) return ''
  if (!/[<&]/.test(value)) return value
  const closed = new Set(Array.from(value.matchAll(/<\/([a-z][\w:-]*)\s*>/gi), ([, name]) => name!.toLowerCase()))
  const commentsEnd = value.includes('-->') || !value.includes('<!--')
  let hasMarkup = /&(?:#\d+|#x[\da-f]+|[a-z]\w+);/i.test(value)
  const html = value.replaceAll(TAG_START, (start, name = '', attribute?: string) => {
    const element = name.toLowerCase()
    const isTag =
      closed.has(element) || OFTEN_UNCLOSED.has(element) || (attribute !== undefined && !NOT_SHOWN.has(element))
    hasMarkup ||= isTag
    const isComment = start === '<!' && commentsEnd
    return isTag || isComment ? start : `&lt;${start.slice(1)}`
  })
  if (!hasMarkup) return value
  // The spaces at the ends separate the value from its neighbours in a sentence.
  return (/^\s/.test(value) ? ' ' : '') + textOfHtml(html) + (/\s/.test(value.at(-1)!) ? ' ' : '')
}

export function withoutEmptyLines(text: string): string {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean)
    .join('\n')
}
