package dev.gamut.iosystem.loop;

/// Frames and bytes that went through sockets, counted since the start. Plain fields of one loop.
public final class TrafficCounters {
  private long framesSent;
  private long bytesSent;
  private long framesReceived;
  private long bytesReceived;

  public void sentFrame() {
    framesSent++;
  }

  public void sentBytes(int count) {
    bytesSent += count;
  }

  public void receivedFrame() {
    framesReceived++;
  }

  public void receivedBytes(int count) {
    bytesReceived += count;
  }

  /// As of now, and no longer changing; on the loop.
  public TrafficCounters copy() {
    TrafficCounters copy = new TrafficCounters();
    copy.add(this);
    return copy;
  }

  public void add(TrafficCounters other) {
    framesSent += other.framesSent;
    bytesSent += other.bytesSent;
    framesReceived += other.framesReceived;
    bytesReceived += other.bytesReceived;
  }

  public long framesSent() {
    return framesSent;
  }

  public long bytesSent() {
    return bytesSent;
  }

  public long framesReceived() {
    return framesReceived;
  }

  public long bytesReceived() {
    return bytesReceived;
  }
}
