import { posix } from 'node:path'

const LINK = /(?<!!)\[[^\]\n]+\]\(([^)\s]+)(?:\s+"[^"]*")?\)/g
const IMAGE = /!\[[^\]\n]*\]\(([^)\s]+)\)/g

/** Removes code blocks, and brackets in inline code, so that code is not mistaken for links. */
function prose(markdown: string): string {
  return markdown
    .replaceAll(/^```[\s\S]*?^```/gm, '')
    .replaceAll(/`[^`\n]*`/g, (code) => code.replaceAll(/[[\]()]/g, ''))
}

/** Returns the heading anchors of a page, as common Markdown viewers generate them. */
export function anchors(markdown: string): ReadonlySet<string> {
  const headings = markdown.replaceAll(/^```[\s\S]*?^```/gm, '').matchAll(/^#{1,6}\s+(.+?)\s*#*$/gm)
  return new Set(
    [...headings].map(([, heading]) =>
      (heading as string)
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
        .replaceAll(/\s/g, '-'),
    ),
  )
}

/** Finds project paths in inline code, such as `sim/world.ts`, that do not exist. */
export function missingPlaces(
  path: string,
  markdown: string,
  folders: readonly string[],
  exists: (path: string) => boolean,
): readonly string[] {
  const named = markdown.replaceAll(/^```[\s\S]*?^```/gm, '').matchAll(/`([\w.-]+(?:\/[\w.-]+)+)\/?`/g)
  const places = [...named].map(([, place]) => place as string)
  return places
    .filter((place) => folders.includes(place.slice(0, place.indexOf('/'))) && !exists(place))
    .map((place) => `${path} names ${place}, and there is no such place`)
}

/**
 * Finds broken links within the project, ignoring external ones. `read` returns a file's text, '' for a folder, or
 * undefined for a missing path.
 */
export function brokenLinks(
  path: string,
  markdown: string,
  read: (path: string) => string | undefined,
): readonly string[] {
  const text = prose(markdown)
  const targets = [...text.matchAll(LINK), ...text.matchAll(IMAGE)].map(([, target]) => target as string)
  return targets.flatMap((target) => {
    if (/^[a-z][a-z+.-]*:/.test(target)) return []
    const [file = '', anchor] = target.split('#')
    const page = file === '' ? path : posix.join(posix.dirname(path), file)
    const contents = page === path ? markdown : read(page)
    if (contents === undefined) return [`${path} links to ${target}, and there is no such file`]
    const missing = anchor !== undefined && page.endsWith('.md') && !anchors(contents).has(anchor)
    return missing ? [`${path} links to ${target}, and there is no such heading`] : []
  })
}
