# shellcheck shell=sh
# Kafka's commands, such as kafka-topics.sh. They come last, so that those of a Kafka on the path are still found first.
case :$PATH: in
  *:/usr/lib/lograft/kafka-bin:*) ;;
  *) if [ -d /usr/lib/lograft/kafka-bin ]; then PATH=$PATH:/usr/lib/lograft/kafka-bin; fi ;;
esac
