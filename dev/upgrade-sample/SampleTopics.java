import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/** The steps of {@code write-sample} that need a Kafka client. Arguments: the broker, and {@code create} or {@code truncate}. */
class SampleTopics {
    public static void main(String[] arguments) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
            if (arguments[1].equals("create")) {
                admin.createTopics(List.of(permanent("sales"), permanent("totals_out"), permanent("sale"), permanent("visits")))
                        .all()
                        .get();
            } else {
                RecordsToDelete all = RecordsToDelete.beforeOffset(-1);
                admin.deleteRecords(Map.of(new TopicPartition("sales", 0), all, new TopicPartition("sale", 0), all))
                        .all()
                        .get();
            }
        }
    }

    /** Neither retention nor compaction removes its events. */
    private static NewTopic permanent(String name) {
        return new NewTopic(name, 1, (short) 1).configs(Map.of("cleanup.policy", "delete", "retention.ms", "-1"));
    }
}
