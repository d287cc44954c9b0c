import { Parser } from 'htmlparser2'
import { marked } from 'marked'

const NOT_SHOWN = new Set(['script', 'style', 'template', 'noscript', 'svg', 'math'])
/** Elements that do not break the text. All others start a new line. */
const INLINE = new Set(
  'a abbr acronym b bdi bdo big cite code del dfn em font i ins kbd label mark q s samp small span strike strong sub sup tt u var wbr'.split(
    ' ',
  ),
)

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

function withoutEmptyLines(text: string): string {
  return text.replaceAll(/[^\S\n]*\n\s*/g, '\n').trim()
}
