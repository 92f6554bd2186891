package io.ec2cluster.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Function;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** The hosts' DNS server. Its answers have a TTL of 0, because {@link LateZone} is the cache. */
final class Resolver implements AutoCloseable {
  private final Function<String, List<String>> addresses;
  private final DatagramSocket socket;

  /**
   * Starts it.
   *
   * @param addresses those of a name, which has no final dot
   */
  Resolver(Network network, Function<String, List<String>> addresses) {
    this.addresses = addresses;
    this.socket =
        network.inside(() -> new DatagramSocket(new InetSocketAddress(Network.GATEWAY, 53)));
    new Thread(this::serve, "resolver").start();
  }

  private void serve() {
    try {
      while (!socket.isClosed()) {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        packet.setData(answer(new Message(packet.getData())).toWire());
        socket.send(packet);
      }
    } catch (IOException failure) {
      if (!socket.isClosed()) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  private Message answer(Message query) throws IOException {
    Record question = query.getQuestion();
    List<String> found = addresses.apply(question.getName().canonicalize().toString(true));
    Message answer = new Message(query.getHeader().getID());
    answer.getHeader().setFlag(Flags.QR);
    answer.getHeader().setFlag(Flags.RA);
    answer.getHeader().setRcode(found.isEmpty() ? Rcode.NXDOMAIN : Rcode.NOERROR);
    answer.addRecord(question, Section.QUESTION);
    if (question.getType() == Type.A) {
      for (String address : found) {
        answer.addRecord(
            Record.fromString(question.getName(), Type.A, DClass.IN, 0, address, null),
            Section.ANSWER);
      }
    }
    return answer;
  }

  @Override
  public void close() {
    socket.close();
  }
}
