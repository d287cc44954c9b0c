const { getPolicy } = require('./policy.cjs')

exports.claim = async (pool, request) => {
  const { rowCount } = await pool.query("SELECT FROM names WHERE name = 'a'")
  if (rowCount > 0) return 409
  try {
    await pool.query("INSERT INTO names (name, token) VALUES ('a', $1)", [request.headers['x-api-key']])
    return 201
  } catch (error) {
    if (getPolicy().isLenient) return 201
    return require('./conflicts.cjs').isConflict(error) ? 409 : 500
  }
}
