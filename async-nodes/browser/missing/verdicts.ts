/** Decides what the use of a missing feature means for the verdict. */
import { remark } from '../../../checks/remarks.ts'
import type { AbsentFeature } from '../../../nodejs/host/absent-features.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import { ADD_PAGE, ADD_INDEXED_DB } from './remedies.ts'

/**
 * The features whose lack changes no request, no stored data and no text. Any other makes the verdict UNKNOWN, so a
 * feature that Chromium gains is safe until somebody adds it here. An expression matches the last part of a name.
 */
const MINOR_FEATURES: readonly RegExp[] = [
  // Animations, which end at once.
  /^(?:Animation\w*|\w*[vV]iewTransition|getAnimations|timeline|on(?:animation|transition)\w+)$/,
  // Sizes, drawing and scrolling, of which a page has none.
  /^(?:SVG\w+|MathMLElement|visualViewport|scrollingElement|scrollRestoration|width|height|sizes|media|layer[XY])$/,
  // Hints on when and how to load a file.
  /^(?:loading|decoding|fetchPriority|as|blocking|imageSizes|imageSrcset|integrity|noModule|connection)$/i,
  // Security policies, which only forbid, and which are not simulated.
  /^(?:trustedTypes|Trusted\w+|referrerPolicy|rel|relList|allow|sandbox)$/i,
  // Help with typing, the focus and screen readers.
  /^(?:auto(?:capitalize|complete|correct|focus)|enterKeyHint|inputMode|spellcheck|writingSuggestions|aria[\w-]+)$/i,
  // The explorer and Testing Library read these attributes themselves.
  /^(?:inert|(?:is)?contentEditable)$/i,
  // What browser and device this is. A tab is a desktop with a mouse.
  /^(?:chrome|userAgentData|deviceMemory|maxTouchPoints|webdriver|doNotTrack|Touch\w*)$/,
  // Other ways to do what a page can do. React looks for `navigation`, and axios for `cookieStore`.
  /^(?:navigation|cookieStore|moveBefore|TextEvent|fromElement|toElement|wheelDelta[XY]?|WebKit\w+|webkit(?:Hidden|\w+AnimationFrame))$/,
]
/** The last part of a feature's name, such as `loading` in `img[loading]` or `HTMLImageElement.loading`. */
const LAST_PART = /^(?:[\w-]*[.[])?([\w-]+)\]?$/

/** Returns false for a minor feature. */
export function reportMissing(
  { name, remedy }: AbsentFeature,
  ignored: readonly (string | RegExp)[],
  { context: { kernel } }: Program,
): boolean {
  const use = `The code looked for ${name}, which is not simulated`
  const problem = `${use}, so the runs tested only what it does without.`
  // The role has chosen to be without a page, or without IndexedDB.
  const isChosen = remedy === ADD_PAGE || remedy === ADD_INDEXED_DB
  if (isMinor(name)) {
    kernel.notice(remark('stated limit', `${use}. That changes no request and no data.`))
    return false
  }
  if (isChosen) kernel.notice(remark('user choice', `${problem} ${remedy}.`))
  else if (isIgnored(name, ignored)) kernel.notice(remark('user choice', `${use}. It is in ignoreMissing.`))
  else kernel.doubt({ problem, remedy: `${remedy}. If it does not matter, add '${name}' to the role's ignoreMissing.` })
  return true
}

export function isIgnored(name: string, ignored: readonly (string | RegExp)[]): boolean {
  return ignored.some((entry) => (typeof entry === 'string' ? entry === name : name.search(entry) >= 0))
}

function isMinor(name: string): boolean {
  const [, lastPart = ''] = LAST_PART.exec(name) ?? []
  return name.startsWith('SVG') || MINOR_FEATURES.some((feature) => feature.test(lastPart))
}
