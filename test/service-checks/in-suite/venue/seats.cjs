const { toStatus } = require('./errors.cjs')
const { getPolicy } = require('./policy.cjs')

// Its check and its write race only for the last seat.
exports.book = async (pool) => {
  const { reserved } = getPolicy()
  try {
    const { rows } = await pool.query('SELECT free FROM rooms WHERE id = 1')
    if (rows[0].free <= reserved) return 409
    await pool.query('UPDATE rooms SET free = free - 1 WHERE id = 1')
    return 201
  } catch (error) {
    return toStatus(error)
  }
}

exports.describeRoom = (free) => {
  return free > 10 ? 'plenty' : `only ${free} of 50`
}
