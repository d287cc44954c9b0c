import type { PageElement, RingDocument, ShownEvent, ShownMember } from './dom.ts'

/*
 * These functions run in the browser. Their source is embedded in the page, so they can only use each other and their
 * arguments.
 */

/** The arc from the previous token to a member's token. Positions are fractions of the circle, with 0 at the top. */
export interface RingArc {
  readonly from: number
  readonly to: number
  readonly member: number
}

/** Converts a hex ring position to a fraction. The leading digits are precise enough for drawing. */
export function fractionOf(position: string): number {
  return Number.parseInt(position.slice(0, 12), 16) / 2 ** 48
}

/** Returns the arcs in ring order. The first one wraps around the top, so it starts below 0. */
export function arcsOf(members: readonly ShownMember[]): readonly RingArc[] {
  const tokens = members
    .flatMap(({ tokens: own }, member) => own.map((token) => ({ at: fractionOf(token), member })))
    .sort((one, other) => one.at - other.at)
  return tokens.map(({ at, member }, place) => {
    const before = place === 0 ? tokens.at(-1)!.at - 1 : tokens[place - 1]!.at
    return { from: before, to: at, member }
  })
}

/** The fraction of the ring that each member owns. */
export function sharesOf(members: readonly ShownMember[]): readonly number[] {
  const shares = members.map(() => 0)
  for (const { from, to, member } of arcsOf(members)) shares[member]! += to - from
  return shares
}

/**
 * Returns each member's colour. The colour follows from the member's place among all nodes that have ever joined, so it
 * stays when another one leaves. The hue starts at the blue of the HTML report, and steps by the golden angle.
 */
export function coloursOf(members: readonly ShownMember[], events: readonly ShownEvent[]): readonly string[] {
  // A member is missing from the events if it joined between the two requests.
  const everJoined = [...new Set([...events, ...members].map(({ nodeId }) => nodeId))]
  return members.map(({ nodeId }) => `hsl(${(215 + everJoined.indexOf(nodeId) * 137.5) % 360} 42% 68%)`)
}

export function pointAt(fraction: number, radius: number): readonly [x: number, y: number] {
  const angle = 2 * Math.PI * fraction
  return [radius * Math.sin(angle), -radius * Math.cos(angle)]
}

/** Draws the members' arcs and tokens, a histogram of this node's items, and a pointer to the searched key. */
export function drawRing(
  page: RingDocument,
  members: readonly ShownMember[],
  colours: readonly string[],
  held: readonly number[],
  sought: string,
): readonly PageElement[] {
  const make = (tag: string, attributes: Readonly<Record<string, string | number>>, title: string): PageElement => {
    const element = page.createElementNS('http://www.w3.org/2000/svg', tag)
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value))
    const words = page.createElementNS('http://www.w3.org/2000/svg', 'title')
    words.textContent = title
    element.append(words)
    return element
  }
  const arcs = arcsOf(members).map(({ from, to, member }) => {
    const [x1, y1] = pointAt(from, 80)
    const [x2, y2] = pointAt(to, 80)
    // An SVG arc needs two distinct end points, so a full circle is drawn with a tiny gap.
    const path =
      to - from > 0.9999
        ? 'M 0 -80 A 80 80 0 1 1 -0.01 -80'
        : `M ${x1} ${y1} A 80 80 0 ${to - from > 0.5 ? 1 : 0} 1 ${x2} ${y2}`
    const { name, isSuspected } = members[member]!
    const style = { fill: 'none', stroke: colours[member]!, 'stroke-width': 12, opacity: isSuspected ? 0.35 : 1 }
    return make('path', { d: path, ...style }, name)
  })
  const tokens = members.flatMap(({ name, tokens: own }) =>
    own.map((token) => {
      const [cx, cy] = pointAt(fractionOf(token), 80)
      return make('circle', { cx, cy, r: 1, fill: 'currentColor' }, `${name} ${token}`)
    }),
  )
  const most = Math.log2(1 + Math.max(1, ...held))
  const marks = held.flatMap((count, part) => {
    if (count === 0) return []
    const fraction = (part + 0.5) / held.length
    const [x1, y1] = pointAt(fraction, 71)
    const [x2, y2] = pointAt(fraction, 67 - (16 * Math.log2(1 + count)) / most)
    const words = `${count} ${count === 1 ? 'item' : 'items'}`
    return [make('line', { x1, y1, x2, y2, stroke: 'currentColor', 'stroke-width': 0.8, opacity: 0.7 }, words)]
  })
  if (sought === '') return [...arcs, ...tokens, ...marks]
  const [x1, y1] = pointAt(fractionOf(sought), 20)
  const [x2, y2] = pointAt(fractionOf(sought), 90)
  const hand = make('line', { x1, y1, x2, y2, stroke: 'currentColor', 'stroke-width': 2 }, sought)
  return [...arcs, ...tokens, ...marks, hand]
}

/** The drawing functions that are passed to the page. */
export interface Drawing {
  readonly sharesOf: typeof sharesOf
  readonly coloursOf: typeof coloursOf
  readonly drawRing: typeof drawRing
}

export const DRAWING_FUNCTIONS = [fractionOf, arcsOf, sharesOf, coloursOf, pointAt, drawRing]
