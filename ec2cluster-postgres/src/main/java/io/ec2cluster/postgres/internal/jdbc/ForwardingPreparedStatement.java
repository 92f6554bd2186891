package io.ec2cluster.postgres.internal.jdbc;

import java.io.InputStream;
import java.io.Reader;
import java.math.BigDecimal;
import java.net.URL;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.Date;
import java.sql.NClob;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.Ref;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.RowId;
import java.sql.SQLException;
import java.sql.SQLType;
import java.sql.SQLXML;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.Calendar;
import org.jspecify.annotations.Nullable;

/** The same as {@link ForwardingStatement} for a prepared statement. */
final class ForwardingPreparedStatement extends ForwardingStatement implements PreparedStatement {
  private final PreparedStatement target;
  private final @Nullable String sql;

  ForwardingPreparedStatement(
      PreparedStatement target,
      @Nullable String sql,
      Connection connection,
      CallOutcomes outcomes) {
    super(target, connection, outcomes);
    this.target = target;
    this.sql = sql;
  }

  @Override
  @Nullable String batchSql() {
    return sql;
  }

  @Override
  public boolean execute() throws SQLException {
    return outcomes.execute(sql, target::execute);
  }

  @Override
  public long executeLargeUpdate() throws SQLException {
    return outcomes.execute(sql, target::executeLargeUpdate);
  }

  @Override
  public ResultSet executeQuery() throws SQLException {
    return outcomes.execute(sql, target::executeQuery);
  }

  @Override
  public int executeUpdate() throws SQLException {
    return outcomes.execute(sql, target::executeUpdate);
  }

  @Override
  public void addBatch() throws SQLException {
    target.addBatch();
  }

  @Override
  public void clearParameters() throws SQLException {
    target.clearParameters();
  }

  @Override
  public @Nullable ResultSetMetaData getMetaData() throws SQLException {
    return target.getMetaData();
  }

  @Override
  public ParameterMetaData getParameterMetaData() throws SQLException {
    return target.getParameterMetaData();
  }

  @Override
  public void setArray(int index, @Nullable Array value) throws SQLException {
    target.setArray(index, value);
  }

  @Override
  public void setAsciiStream(int index, @Nullable InputStream value, int length)
      throws SQLException {
    target.setAsciiStream(index, value, length);
  }

  @Override
  public void setAsciiStream(int index, @Nullable InputStream value, long length)
      throws SQLException {
    target.setAsciiStream(index, value, length);
  }

  @Override
  public void setAsciiStream(int index, @Nullable InputStream value) throws SQLException {
    target.setAsciiStream(index, value);
  }

  @Override
  public void setBigDecimal(int index, @Nullable BigDecimal value) throws SQLException {
    target.setBigDecimal(index, value);
  }

  @Override
  public void setBinaryStream(int index, @Nullable InputStream value, int length)
      throws SQLException {
    target.setBinaryStream(index, value, length);
  }

  @Override
  public void setBinaryStream(int index, @Nullable InputStream value, long length)
      throws SQLException {
    target.setBinaryStream(index, value, length);
  }

  @Override
  public void setBinaryStream(int index, @Nullable InputStream value) throws SQLException {
    target.setBinaryStream(index, value);
  }

  @Override
  public void setBlob(int index, @Nullable Blob value) throws SQLException {
    target.setBlob(index, value);
  }

  @Override
  public void setBlob(int index, @Nullable InputStream inputStream, long length)
      throws SQLException {
    target.setBlob(index, inputStream, length);
  }

  @Override
  public void setBlob(int index, @Nullable InputStream inputStream) throws SQLException {
    target.setBlob(index, inputStream);
  }

  @Override
  public void setBoolean(int index, boolean value) throws SQLException {
    target.setBoolean(index, value);
  }

  @Override
  public void setByte(int index, byte value) throws SQLException {
    target.setByte(index, value);
  }

  @Override
  public void setBytes(int index, byte @Nullable [] value) throws SQLException {
    target.setBytes(index, value);
  }

  @Override
  public void setCharacterStream(int index, @Nullable Reader reader, int length)
      throws SQLException {
    target.setCharacterStream(index, reader, length);
  }

  @Override
  public void setCharacterStream(int index, @Nullable Reader reader, long length)
      throws SQLException {
    target.setCharacterStream(index, reader, length);
  }

  @Override
  public void setCharacterStream(int index, @Nullable Reader reader) throws SQLException {
    target.setCharacterStream(index, reader);
  }

  @Override
  public void setClob(int index, @Nullable Clob value) throws SQLException {
    target.setClob(index, value);
  }

  @Override
  public void setClob(int index, @Nullable Reader reader, long length) throws SQLException {
    target.setClob(index, reader, length);
  }

  @Override
  public void setClob(int index, @Nullable Reader reader) throws SQLException {
    target.setClob(index, reader);
  }

  @Override
  public void setDate(int index, @Nullable Date value) throws SQLException {
    target.setDate(index, value);
  }

  @Override
  public void setDate(int index, @Nullable Date value, @Nullable Calendar cal) throws SQLException {
    target.setDate(index, value, cal);
  }

  @Override
  public void setDouble(int index, double value) throws SQLException {
    target.setDouble(index, value);
  }

  @Override
  public void setFloat(int index, float value) throws SQLException {
    target.setFloat(index, value);
  }

  @Override
  public void setInt(int index, int value) throws SQLException {
    target.setInt(index, value);
  }

  @Override
  public void setLong(int index, long value) throws SQLException {
    target.setLong(index, value);
  }

  @Override
  public void setNCharacterStream(int index, @Nullable Reader value, long length)
      throws SQLException {
    target.setNCharacterStream(index, value, length);
  }

  @Override
  public void setNCharacterStream(int index, @Nullable Reader value) throws SQLException {
    target.setNCharacterStream(index, value);
  }

  @Override
  public void setNClob(int index, @Nullable NClob value) throws SQLException {
    target.setNClob(index, value);
  }

  @Override
  public void setNClob(int index, @Nullable Reader reader, long length) throws SQLException {
    target.setNClob(index, reader, length);
  }

  @Override
  public void setNClob(int index, @Nullable Reader reader) throws SQLException {
    target.setNClob(index, reader);
  }

  @Override
  public void setNString(int index, @Nullable String value) throws SQLException {
    target.setNString(index, value);
  }

  @Override
  public void setNull(int index, int sqlType) throws SQLException {
    target.setNull(index, sqlType);
  }

  @Override
  public void setNull(int index, int sqlType, @Nullable String typeName) throws SQLException {
    target.setNull(index, sqlType, typeName);
  }

  @Override
  public void setObject(int index, @Nullable Object value, int targetSqlType) throws SQLException {
    target.setObject(index, value, targetSqlType);
  }

  @Override
  public void setObject(int index, @Nullable Object value) throws SQLException {
    target.setObject(index, value);
  }

  @Override
  public void setObject(int index, @Nullable Object value, int targetSqlType, int scaleOrLength)
      throws SQLException {
    target.setObject(index, value, targetSqlType, scaleOrLength);
  }

  @Override
  public void setObject(int index, @Nullable Object value, SQLType targetSqlType, int scaleOrLength)
      throws SQLException {
    target.setObject(index, value, targetSqlType, scaleOrLength);
  }

  @Override
  public void setObject(int index, @Nullable Object value, SQLType targetSqlType)
      throws SQLException {
    target.setObject(index, value, targetSqlType);
  }

  @Override
  public void setRef(int index, @Nullable Ref value) throws SQLException {
    target.setRef(index, value);
  }

  @Override
  public void setRowId(int index, @Nullable RowId value) throws SQLException {
    target.setRowId(index, value);
  }

  @Override
  public void setSQLXML(int index, @Nullable SQLXML xmlObject) throws SQLException {
    target.setSQLXML(index, xmlObject);
  }

  @Override
  public void setShort(int index, short value) throws SQLException {
    target.setShort(index, value);
  }

  @Override
  public void setString(int index, @Nullable String value) throws SQLException {
    target.setString(index, value);
  }

  @Override
  public void setTime(int index, @Nullable Time value) throws SQLException {
    target.setTime(index, value);
  }

  @Override
  public void setTime(int index, @Nullable Time value, @Nullable Calendar cal) throws SQLException {
    target.setTime(index, value, cal);
  }

  @Override
  public void setTimestamp(int index, @Nullable Timestamp value) throws SQLException {
    target.setTimestamp(index, value);
  }

  @Override
  public void setTimestamp(int index, @Nullable Timestamp value, @Nullable Calendar cal)
      throws SQLException {
    target.setTimestamp(index, value, cal);
  }

  @Override
  public void setURL(int index, @Nullable URL value) throws SQLException {
    target.setURL(index, value);
  }

  @Deprecated
  @Override
  public void setUnicodeStream(int index, @Nullable InputStream value, int length)
      throws SQLException {
    target.setUnicodeStream(index, value, length);
  }
}
