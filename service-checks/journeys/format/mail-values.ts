/** What a user can take from a mail: the parts of its links, a code to type, or a token to copy. */
import PostalMime from 'postal-mime'
import { unique } from '../../search/data/lists.ts'
import { percentDecoded } from './leaves.ts'
import { VALUE_PATH } from './references.ts'
import { readPage } from './response-values.ts'

/** The paths of references to these values begin with it. */
export const MAIL_PATH = 'mail.'

const LINK = /\b[a-z][a-z\d+.-]{1,20}:\/\/[^\s<>"')\]]*[^\s<>"')\].,;!]/gi
/**
 * A value is found again by its position, so what counts must not depend on the characters that chance has given it.
 * That is why a code need not have a digit.
 */
const CODE = /(?<![\w-])[A-Z\d]{4,12}(?![\w-])/g
const TOKEN = /[\w-][\w.~+/=-]{14,}[\w=-]/g

type Entry = readonly [path: string, value: string]

function linkValues(link: string, index: number): Entry[] {
  // An application with routes after # has its own path and query there.
  const [path = '', ...queries] = link
    .replace(/^[^/]*\/\/[^/]*/, '')
    .replace('#/', '/')
    .split(/[?#]/)
  const segments = path.split('/').filter((segment) => segment !== '')
  const parameters = queries.flatMap((query) => [...new URLSearchParams(query)])
  return [
    ...parameters.map(([name, value]): Entry => [`link.${index}.query.${name}`, value]),
    ...segments.map((segment, at): Entry => [`link.${index}.path.${at}`, percentDecoded(segment)]),
  ]
}

async function valuesOf(message: string | Uint8Array): Promise<Entry[]> {
  const { text, html, subject = '' } = await PostalMime.parse(message)
  const page = readPage(html ?? '')
  const body = `${text ?? page.text} ${subject}`
  const links = unique([...(body.match(LINK) ?? []), ...page.targets])
  const words = body.replaceAll(LINK, ' ')
  const numbered = (kind: string, pattern: RegExp): Entry[] =>
    unique(words.match(pattern) ?? []).map((value, index) => [`${kind}.${index}`, value])
  return [...links.flatMap(linkValues), ...numbered('code', CODE), ...numbered('token', TOKEN)]
}

/** By the path that a reference gives, such as `mail.0.link.0.query.token`. `messages` are those of one request. */
export async function mailValues(messages: readonly (string | Uint8Array)[]): Promise<Map<string, string>> {
  const values = new Map<string, string>()
  for (const [index, message] of messages.entries())
    for (const [path, value] of await valuesOf(message))
      if (VALUE_PATH.test(path) && value !== '') values.set(`${MAIL_PATH}${index}.${path}`, value)
  return values
}
