/** The z-score for 95% confidence. */
const Z = 1.96

/**
 * The 95% confidence interval for a proportion, given `hits` successes in `of` independent trials. This is the score
 * interval (Wilson, 1927), which stays within [0, 1] and works for small samples.
 */
export function confidence(hits: number, of: number): readonly [low: number, high: number] {
  if (of === 0) return [0, 1]
  const share = hits / of
  const spread = (Z * Z) / of
  const centre = share + spread / 2
  const width = Z * Math.sqrt((share * (1 - share)) / of + spread / (4 * of))
  return [hits === 0 ? 0 : (centre - width) / (1 + spread), hits === of ? 1 : (centre + width) / (1 + spread)]
}
