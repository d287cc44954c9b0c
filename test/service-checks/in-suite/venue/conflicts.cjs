// Only trials load this file.
exports.isConflict = (error) => {
  return error.code === '23505'
}
