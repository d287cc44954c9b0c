import type { Cause } from '../../explore/result.ts'
import type { Story } from './story.ts'
import { COLUMNS, heading } from '../text/style.ts'
import type { Style } from '../text/style.ts'
import { safe, wrap } from '../text/text.ts'

const NEEDS: { readonly [adversity: string]: string } = {
  none: 'no fault is required',
  network: 'network faults are enough',
  clock: 'requires clock faults; network faults were not enough',
  crash: 'requires a crash; network faults were not enough',
  'power loss': 'requires a power loss; a crash that keeps the page cache was not enough',
  disk: 'requires a disk that loses or corrupts synced data; a power loss was not enough',
}

/** Shows the class of fault that the failure needs and how the wrong response arose. Empty if that is unknown. */
export function causeLines({ shrunk }: Story, style: Style): readonly string[] {
  const { cause } = shrunk ?? {}
  if (cause === undefined) return []
  const line = `  CAUSE    ${cause.fingerprint}  ${causeSentence(cause)}`
  return wrap(safe(line, style), COLUMNS, 11).map((text) => heading(text, style))
}

export function causeSentence({ adversity, answeredBy }: Cause): string {
  const made =
    answeredBy === undefined
      ? ''
      : answeredBy.length === 0
        ? '; the wrong response involved no other node'
        : `; the wrong response followed ${answeredBy.join(', ')}`
  return `${NEEDS[adversity] ?? adversity}${made}`
}
