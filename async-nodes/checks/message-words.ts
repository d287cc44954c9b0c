import type { ActionRecord } from '../run/actions.ts'

/** Text in quotes, and lists and objects as `JSON.stringify` and `inspect` write them. An apostrophe opens no quote. */
const QUOTED_VALUE = /(?<![\p{L}\p{N}])'[^']*'|"[^"]*"|[[{].*[\]}]/gu
/** An array that a template has turned into text. */
const JOINED_LIST = /[^\s,]*(?:,[^\s,]+)+/g
/** Paths, ids and numbers are single tokens, so that none of their parts passes for a word. */
const TOKEN = /[\p{L}\p{N}_./\\@%+-]+/gu
/** Lower case, camel case or capitals, which a random id hardly ever is. */
const WORD = /^(?:\p{Lu}?[\p{Ll}\p{Lo}_.-]+(?:\p{Lu}\p{Ll}{2,})*|[\p{Lu}_]+)$/u

/**
 * The words of a message that say what is wrong: "client2 is closed" and "client1 is open" differ in them, but not
 * "client1 has v1,v2" and "client2 has v7". Values vary between seeds, and would make each run a kind of its own.
 */
export function listWords(message: string, actions: Iterable<Pick<ActionRecord, 'drawn'>> = []): readonly string[] {
  const drawn = drawnTokensOf(actions)
  const tokens = listTokens(message.split('\n')[0]!.replaceAll(QUOTED_VALUE, ' ').replaceAll(JOINED_LIST, ' '))
  return [...new Set(tokens.filter((token) => WORD.test(token) && !drawn.has(token)))]
}

/** `encoded` is JSON. Only its strings count, because `true` and `false` in a message are usually about the state. */
function listDrawnTokens(encoded: string): readonly string[] {
  const strings = encoded.match(/"(?:[^"\\]|\\.)*":?/g) ?? []
  return strings.filter((text) => !text.endsWith(':')).flatMap(listTokens)
}

function listTokens(text: string): readonly string[] {
  return (text.match(TOKEN) ?? []).map((token) => token.replace(/\.+$/, ''))
}

/** A request such as `GET /lists/7/items?after=3` without its query and its ids: `GET /lists/:id/items`. */
export function kindOfRequest(request: string, actions: Iterable<Pick<ActionRecord, 'drawn'>>): string {
  const drawn = drawnTokensOf(actions)
  const [method, ...segments] = request.split('?')[0]!.split('/')
  const isName = (segment: string): boolean => segment === '' || (WORD.test(segment) && !drawn.has(segment))
  return [method, ...segments.map((segment) => (isName(segment) ? segment : ':id'))].join('/')
}

function drawnTokensOf(actions: Iterable<Pick<ActionRecord, 'drawn'>>): ReadonlySet<string> {
  return new Set([...actions].flatMap((action) => action.drawn.flatMap(listDrawnTokens)))
}
