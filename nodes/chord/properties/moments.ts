/** Trace notes that mark rare, fragile steps. The search injects faults near them. */
export const chordMoments: readonly string[] = [
  'joined',
  'recovered',
  'peer dropped',
  'lost',
  'leaving',
  'left',
  'rings reunited',
  'ring founded',
]
