import type { BakedIn } from '../../explore/result.ts'
import { kindWords } from '../text/fault-words.ts'
import { columnsOf, colours } from '../text/style.ts'
import type { Style } from '../text/style.ts'

const LEAD = '  RERUNS   failure rate with new randomness from:'
const INDENT = ' '.repeat(10)

/** Shows the failure rate of reruns from each sampled instant, up to the point where all of them fail. */
export function bakedInLines({ futures, instants, steepest }: BakedIn, style: Style): readonly string[] {
  const open = instants.map(({ failing }) => failing < futures).lastIndexOf(true)
  const shares = instants.slice(0, open + 2).map(({ atMs, failing }, index) => {
    const share = `${(atMs / 1000).toFixed(2)}s ${Math.round((failing / futures) * 100)}%`
    const fault = steepest?.instant === index ? steepest.fault : undefined
    return fault === undefined ? share : `${share} (after the ${kindWords(fault.kind)})`
  })
  const lines = [LEAD]
  for (const share of shares.filter((text, index) => text !== shares[index - 1])) {
    const longer = `${lines.at(-1)!}${lines.at(-1) === LEAD ? ' ' : '  '}${share}`
    if (longer.length <= columnsOf(style)) lines[lines.length - 1] = longer
    else lines.push(`${INDENT} ${share}`)
  }
  return lines.map((line) => line.replace(/^ {2}RERUNS/, (words) => colours(style).bold(words)))
}
