/** Two standard deviations of a normal distribution leave 5 % out. */
const Z = 1.96

/**
 * Between which shares the true one lies with 95 % confidence, where `hits` of `of` independent trials were hits: the
 * score interval (Wilson 1927), which stays within 0 and 1 and holds for few trials as well.
 */
export function confidence(hits: number, of: number): readonly [low: number, high: number] {
  if (of === 0) return [0, 1]
  const share = hits / of
  const spread = (Z * Z) / of
  const centre = share + spread / 2
  const width = Z * Math.sqrt((share * (1 - share)) / of + spread / (4 * of))
  return [hits === 0 ? 0 : (centre - width) / (1 + spread), hits === of ? 1 : (centre + width) / (1 + spread)]
}
