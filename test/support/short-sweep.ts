/** The doubts that a sweep has merely because it is short. Each comes last in a reason, after any other. */
const SHORTAGE = /inconclusive: (?:These "sometimes" properties|These kinds of fault|The fault model waits)/

/** Whether `petrel run` has found nothing, and is UNKNOWN only because a test has given it few seeds. */
export function needsMoreSeeds(status: number | null, output: string): boolean {
  return status === 2 && SHORTAGE.test(output)
}
