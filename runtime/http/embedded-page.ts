import { createHash } from 'node:crypto'
import type { HttpPage } from '../../nodes/system/http/routes-part.ts'
import { escapeMarkup } from '../../sim/encoding/markup.ts'

export interface PageParts {
  /** Text, not markup. */
  readonly title: string
  readonly style: string
  /** Trusted HTML. Never include user input. */
  readonly body: string
  readonly script: string
}

/**
 * Builds a self-contained page. Its Content Security Policy allows only its own scripts and styles, and connections
 * only to the serving node.
 */
export function embeddedPage({ title, style, body, script }: PageParts): HttpPage {
  const policy = [
    "default-src 'none'",
    "connect-src 'self'",
    'img-src data:',
    `script-src '${hashOf(script)}'`,
    `style-src '${hashOf(style)}'`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ')
  return {
    contentType: 'text/html; charset=utf-8',
    headers: { 'content-security-policy': policy, 'referrer-policy': 'no-referrer', 'cache-control': 'no-store' },
    content: `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<title>${escapeMarkup(title)}</title>
<style>${style}</style>
</head>
<body>${body}
<script>${script}</script>
</body>
</html>
`,
  }
}

function hashOf(text: string): string {
  return `sha256-${createHash('sha256').update(text).digest('base64')}`
}
