import { printable } from '../text/text.ts'
import { escapeMarkup } from '../../sim/encoding/markup.ts'

export interface HtmlFileParts {
  /** Text, not markup. */
  readonly title: string
  /** The page's Content-Security-Policy. */
  readonly policy: string
  readonly style: string
  /** The markup of the `body` element, with its tags. */
  readonly body: string
}

/** Builds a self-contained HTML file that can be shared. Its policy should block network requests. */
export function htmlFile({ title, policy, style, body }: HtmlFileParts): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<title>${escapeMarkup(printable(title, { colour: 0, unicode: true }))}</title>
<style>${style}</style>
</head>
${body}
</html>
`
}
